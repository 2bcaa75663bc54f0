"""Hides the content of messages from console users without the role `bodies`.

Bodies may contain personal data. So may every text that can quote one, such as an error message.
"""

import re
from dataclasses import dataclass, replace
from typing import Any

from persistence.config.masking import mask_own_secrets, mask_secrets
from persistence.dead_letters.grouping import DeadLetterGroup
from persistence.dead_letters.store import DeadLetterView
from persistence.waiting.reports.task_status import TaskTypeStatus
from worker.operations.command_view import CommandView
from worker.operations.doctor.findings import CheckFinding
from worker.operations.history import History
from worker.operations.letters import describe_dead_letter

# The parts of dead letters and events that every user may see.
UNREDACTED_DEAD_LETTER_FIELDS = frozenset(
    {"id", "kind", "command_id", "type", "attempts", "body_bytes", "died_at", "group"}
    | {"cause_id", "is_internal", "schedule"}  # The component writes these; senders cannot.
    | {"exchange", "routing_key", "queue", "is_event"}  # Like `type`, these name an event.
)
UNREDACTED_EVENT_HEADERS = (
    "aggregate-type",
    "aggregate-id",
    "aggregate-version",
    "causation-id",
    "new-version",
)
# These hold search terms, failure reasons, or, in old entries, bodies.
REDACTED_AUDIT_PARAMETERS = ("text", "old", "new", "cause")


@dataclass(frozen=True)
class Redactor:
    """Removes message content from data shown in the console, unless the user may see bodies."""

    may_see_bodies: bool

    def mask(self, text: str) -> str:
        """Mask the component's own secrets, and without the role `bodies` all that may be one."""
        return mask_own_secrets(text) if self.may_see_bodies else mask_secrets(text)

    def redact_reason(self, reason: str | None, kind: str = "failed") -> str:
        """Return a failure reason, or only its exception class if the user may not see bodies.

        Args:
            reason: The stored reason.
            kind: The kind of the dead letter. Only for `failed`, which means that a handler raised
                an exception, does the reason begin with a class name. Other reasons become empty.
        """
        if self.may_see_bodies:
            return mask_secrets(reason or "")
        if kind != "failed":
            return ""
        exception_class = re.match(r"([A-Za-z_]\w*): ", reason or "")
        return exception_class[1] if exception_class else ""

    def redact_group(self, group: DeadLetterGroup) -> DeadLetterGroup:
        """Return a copy of a dead-letter group with its failure reason redacted for the user."""
        return replace(group, reason=self.redact_reason(group.reason, group.kind))

    def redact_task_status(self, tasks: TaskTypeStatus) -> TaskTypeStatus:
        """Return a copy of a task type's status with its error redacted for the user."""
        return replace(tasks, error=self.redact_reason(tasks.error) or None)

    def redact_details(self, message: str) -> str:
        """Return an error message, cut at its first colon if the user may not see bodies."""
        if self.may_see_bodies:
            return message
        return message.partition(":")[0]

    def redact_finding(self, finding: CheckFinding) -> dict[str, str]:
        """Return a health check result as a dictionary, redacted and with secrets masked."""
        if not self.may_see_bodies:
            finding = finding.redacted()
        return {name: mask_secrets(text) for name, text in finding.to_dict().items()}

    def redact_parameters(self, parameters: dict[str, object]) -> dict[str, object]:
        """Return the parameters of an audit entry or an operation that the user may see."""
        hidden = () if self.may_see_bodies else REDACTED_AUDIT_PARAMETERS
        return {name: value for name, value in parameters.items() if name not in hidden}

    def redact_command(self, command: CommandView) -> CommandView:
        """Return a command without the bodies, headers and errors that the user may not see."""
        if self.may_see_bodies:
            return command
        return replace(
            command,
            # The error of an ended one may be of any kind, and so begin with a sender's text.
            error=self.redact_reason(command.error) if command.wait else None,
            other_error=None,
            wait=command.wait and command.wait._replace(error=None),
            reason=None,
            headers={},
            outcome=command.outcome and redact_event(command.outcome),
            events=[replace(event, body=None) for event in command.events],
        )

    def redact_history(self, history: History) -> History:
        """Return a timeline with redacted commands. It does not even name the class of an error.

        The ids of commands and aggregates, the types and the times stay visible.
        """
        if self.may_see_bodies:
            return history
        entries = [replace(self.redact_command(entry), error=None) for entry in history.entries]
        return replace(history, entries=entries)

    def redact_dead_letter(self, letter: DeadLetterView) -> dict[str, Any]:
        """Return a dead letter as a dictionary, with None for values that the user may not see."""
        values = describe_dead_letter(letter)
        if not self.may_see_bodies:
            values = {
                name: value if name in UNREDACTED_DEAD_LETTER_FIELDS else None
                for name, value in values.items()
            }
        reason = self.redact_reason(letter.reason, letter.kind)
        return {**values, "is_whole": letter.is_whole, "reason": reason}


def redact_event(event: dict[str, Any]) -> dict[str, Any]:
    """Return an event without its body, its correlation id, and headers that senders can set."""
    headers = {
        name: value for name, value in event["headers"].items() if name in UNREDACTED_EVENT_HEADERS
    }
    return event | {"body": None, "correlation_id": None, "headers": headers}
