"""Checks of the PostgreSQL privileges on the audit log and the schema version table."""

from collections import defaultdict

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.schema.privileges import Grant, find_wrong_privileges
from worker.operations.doctor.findings import DATABASE_CHECK_SUBJECT, FindingIterator


def check_audit_and_schema_privileges(database: Database) -> FindingIterator:
    """Check the PostgreSQL roles' privileges on the audit log and the schema version table."""
    deviations = find_wrong_privileges(database)
    remedy = f"Run `{cli_program_name()} migrate` as the owner of the tables."
    if deviations.excess:
        problem = "Too many privileges on the audit log or schema version"
        yield DATABASE_CHECK_SUBJECT.wrong(
            f"{problem}. Role {_describe_grants(deviations.excess, 'has')}.", remedy
        )
    if deviations.missing:
        problem = "Missing privileges to redact and delete audit entries"
        yield DATABASE_CHECK_SUBJECT.wrong(
            f"{problem}. Role {_describe_grants(deviations.missing, 'lacks')}.", remedy
        )
    if not deviations.excess and not deviations.missing:
        yield DATABASE_CHECK_SUBJECT.ok(
            "No role has been granted too many privileges on the audit log."
        )


def _describe_grants(grants: list[Grant], verb: str) -> str:
    """Format SQL grants as text, such as `ann has DELETE on audit; bob has UPDATE on audit`."""
    privileges: dict[tuple[str, str], list[str]] = defaultdict(list)
    for grant in grants:
        privileges[grant.role, grant.target].append(grant.privilege)
    return "; ".join(
        f"{role} {verb} {', '.join(names)} on {target}"
        for (role, target), names in privileges.items()
    )
