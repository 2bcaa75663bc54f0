"""The `worker doctor` warning about commands that have failed and wait for a retry."""

from persistence.config.project import cli_program_name
from persistence.operations.status import WorkStatus
from worker.operations.doctor.error_warnings import build_warning_with_error
from worker.operations.doctor.findings import CheckFinding
from worker.operations.failure_summary import describe_failing_commands


def build_failing_commands_warning(work: WorkStatus, max_attempts: int) -> CheckFinding:
    """Name the types and the error of the failing commands, the blocked ones, and the release."""
    summary = describe_failing_commands(
        work.failing_by_type, work.blocked, work.releases, work.failing_since
    )
    return build_warning_with_error(
        summary=f"{summary} New in the last minute: {work.newly_failing:,}.",
        error_label="Most frequent error",
        error=work.failure,
        remedy=f"Fix the cause: a command becomes a dead letter after {max_attempts:,} attempts."
        " If the failures began with a deployment, roll it back."
        f" `{cli_program_name()} waiting groups --failed` lists all errors.",
        page="/waiting?failed=1",
        affected_commands=work.failing + work.blocked,
    )
