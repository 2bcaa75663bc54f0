"""Warns of strangers with privileges on the component's tables, for the doctor and `migrate`."""

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.schema.exposure import Exposure, find_exposure
from worker.operations.doctor.findings import DATABASE_CHECK_SUBJECT, FindingIterator
from worker.runtime.logs.logger import log


def check_tables_are_private(database: Database) -> FindingIterator:
    """Warn if `PUBLIC` or the roles of a web API can reach the tables."""
    exposure = find_exposure(database)
    if exposure is None:
        return
    yield DATABASE_CHECK_SUBJECT.warning(
        "tables-exposed",
        "Strangers may be able to send commands, or to read or change stored data. These roles have"
        f" privileges on the component's tables: {', '.join(exposure.roles)}.",
        _write_remedy(exposure),
    )


def warn_about_exposed_tables(database: Database) -> None:
    """Log the warning of `check_tables_are_private`, if there is one."""
    try:
        findings = list(check_tables_are_private(database))
    except PersistenceError as error:
        log.warning("the privileges on the tables could not be checked", error=str(error))
        return
    for finding in findings:
        log.warning("the tables are exposed", problem=finding.sentence, remedy=finding.remedy)


def _write_remedy(exposure: Exposure) -> str:
    sentences = [
        "If the worker or another program needs these privileges, first grant them to its own user."
    ]
    if statements := exposure.owner_revocations:
        sentences.append(f"Run this as the owner of the tables: `{' '.join(statements)}`")
    for grantor, statements in exposure.grantor_revocations.items():
        sentences.append(f"Run this as {grantor}, who made the grant: `{' '.join(statements)}`")
    if statements := exposure.membership_revocations:
        sentences.append(
            f"Run this as the administrator who granted the membership: `{' '.join(statements)}`"
            " It also takes away what the membership gives on other tables, such as an"
            " application's."
        )
    sentences.append("Then run `migrate` again.")
    return " ".join(sentences)
