"""Findings: the results of the doctor's checks, and the subjects that group them."""

from collections.abc import Hashable, Iterator
from typing import NamedTuple

# The states of a finding.
OK = "ok"
WARNING = "warning"  # Operators should know, but no guarantee is at risk.
WRONG = "wrong"  # A guarantee is broken, or will be.
UNKNOWN = "unknown"  # The check could not be made.
STATES_WORST_FIRST = (WRONG, UNKNOWN, WARNING, OK)


class Finding(NamedTuple):
    """The result of one check.

    Attributes:
        subject: The part of the system that was checked, such as `broker`.
        state: `OK`, `WARNING`, `WRONG` or `UNKNOWN`.
        sentence: The description for the operator.
        remedy: The advice on how to fix the problem.
        redacted_sentence: The sentence without text from message bodies. Empty if the sentence
            contains no such text.
        page: The path of the console page that shows the details.
        affected_commands: The number of commands that the problem affects now. Used for sorting.
    """

    subject: str
    state: str
    sentence: str
    remedy: str = ""
    redacted_sentence: str = ""
    page: str = ""
    affected_commands: int = 0

    @property
    def problem_key(self) -> Hashable:
        """A key that identifies the problem across repeated checks, even if its numbers change."""
        return self.subject, self.state, self.page or self.remedy

    def to_dict(self) -> dict[str, str]:
        """Return the finding as a dictionary for JSON output and templates."""
        return {
            "subject": self.subject,
            "state": self.state,
            "sentence": self.sentence,
            "way_out": self.remedy,
            "page": self.page,
        }

    def redacted(self) -> "Finding":
        """Return a copy with no text from message bodies in its sentence."""
        return self._replace(sentence=self.redacted_sentence or self.sentence)


Findings = Iterator[Finding]


class Subject(str):
    """The name of a checked part of the system, with methods that create findings about it."""

    def ok(self, sentence: str) -> Finding:
        """Create a finding for a check that passed."""
        return Finding(self, OK, sentence)

    def warning(
        self,
        sentence: str,
        remedy: str,
        *,
        redacted_sentence: str = "",
        page: str = "",
        affected_commands: int = 0,
    ) -> Finding:
        """Create a finding for a problem that puts no guarantee at risk."""
        return Finding(self, WARNING, sentence, remedy, redacted_sentence, page, affected_commands)

    def wrong(
        self, sentence: str, remedy: str, *, page: str = "", affected_commands: int = 0
    ) -> Finding:
        """Create a finding for a problem that breaks a guarantee, now or later."""
        return Finding(
            self, WRONG, sentence, remedy, page=page, affected_commands=affected_commands
        )

    def unknown(self, sentence: str, remedy: str) -> Finding:
        """Create a finding for a check that could not be made."""
        return Finding(self, UNKNOWN, sentence, remedy)


SETTINGS = Subject("settings")
BROKER = Subject("broker")
TOPOLOGY = Subject("topology")
DATABASE = Subject("database")
PROCESSES = Subject("processes")
WORK = Subject("work")
SUBJECTS_IN_REPORT_ORDER = (SETTINGS, BROKER, TOPOLOGY, DATABASE, PROCESSES, WORK)
