"""Checks that the commands which applications send in their transactions are taken."""

from persistence.engine.database import Database
from persistence.incoming.status import build_missing_grant, build_readdressing
from persistence.operations.status import WorkStatus, read_misaddressed_commands
from persistence.processes.reports import read_known_components
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    MAX_DELAY_SECONDS,
    FindingIterator,
)
from worker.runtime.units import format_duration

MAX_REPORTED_NAMES = 3


def check_incoming_privileges(database: Database) -> FindingIterator:
    """Report that the worker's user may not take incoming commands."""
    if grant := build_missing_grant(database):
        yield DATABASE_CHECK_SUBJECT.wrong(
            "incoming-privileges-missing",
            "Privileges on the table incoming_commands are missing. A consumer needs them.",
            f"Run this as the owner of the tables: `{grant}`.",
        )


def check_incoming_commands(work: WorkStatus) -> FindingIterator:
    """Check the age of the component's own incoming commands, if it has any."""
    if work.oldest_incoming is None:
        return
    summary = f"Incoming commands that have not been taken yet: {work.incoming:,}."
    if work.oldest_incoming <= MAX_DELAY_SECONDS:
        yield BACKLOG_CHECK_SUBJECT.ok("incoming-on-time", summary)
        return
    yield BACKLOG_CHECK_SUBJECT.wrong(
        "incoming-late",
        f"Commands that were sent in transactions are late. {summary}"
        f" The oldest has waited for {format_duration(work.oldest_incoming)}.",
        "Check that a consumer is active and keeps up, and read its log. If it waits for a lock,"
        " end the transaction that holds rows of incoming_commands.",
        affected_commands=work.incoming,
    )


def report_misaddressed_commands(
    work: WorkStatus, database: Database, component_name: str
) -> FindingIterator:
    """Report each name that has old incoming commands, and belongs to no known component."""
    if (work.oldest_misaddressed or 0) <= MAX_DELAY_SECONDS:
        return
    known_names = read_known_components(database)
    for command in read_misaddressed_commands(database, component_name)[:MAX_REPORTED_NAMES]:
        if command.age <= MAX_DELAY_SECONDS:
            return
        summary = (
            "Incoming commands were sent to an unknown component. The oldest has waited for"
            f" {format_duration(command.age)}. No process has run under its name in the last day"
        )
        # A warning, because the rows may be those of another component that is stopped.
        warning = BACKLOG_CHECK_SUBJECT.warning(
            "incoming-misaddressed",
            f"{summary}: {command.component!r}.",
            "If that is another component, start it. If the commands are meant for this one, and"
            " should still be applied, correct the sender's COMPONENT_NAME, and then run"
            f" `{build_readdressing(database, component_name, command.row_id, known_names)}`.",
        )
        yield warning._replace(redacted_sentence=f"{summary}.")
