"""The types for the results of `worker doctor` checks, and for the system parts they concern."""

import re
from collections.abc import Hashable, Iterable, Iterator
from typing import NamedTuple

from worker.operations.failure_summary import error_on_one_line

# The states of a finding.
FINDING_OK = "ok"
FINDING_WARNING = "warning"  # Operators should know, but no guarantee is at risk.
FINDING_WRONG = "wrong"  # A guarantee is broken, or will be.
FINDING_UNKNOWN = "unknown"  # The check could not be made.
FINDING_STATES_WORST_FIRST = (FINDING_WRONG, FINDING_UNKNOWN, FINDING_WARNING, FINDING_OK)

# A full stop and a space end the headline, unless they are inside a quoted name.
_HEADLINE = re.compile(r"""(?>(?<!\w)'[^']*'|"[^"]*"|.)*?\.(?=\s|$)""", re.DOTALL)

# An event, a command or a task that has been due for longer is late.
MAX_DELAY_SECONDS = 60

SUBSCRIPTIONS_PAGE = "/doctor#subscriptions"
# That part of the page shows these checks if they have passed.
PASSED_SUBSCRIPTION_CODES = ("bindings-exist", "events-ready", "foreign-queue-read")


class CheckFinding(NamedTuple):
    """The result of one `worker doctor` check: its severity, a description and a remedy.

    Attributes:
        code: The stable name of the problem or of the passed check, such as `no-consumer`. It
            stays the same when the wording, the numbers or the state change.
        subject: The part of the system that was checked, such as `broker`.
        state: `FINDING_OK`, `FINDING_WARNING`, `FINDING_WRONG` or `FINDING_UNKNOWN`.
        sentence: The description for the operator: a short headline, then the facts in further
            sentences.
        remedy: What the operator should do.
        page: The path of the console page that shows the details.
        affected_commands: The number of commands that the problem affects now. Used for sorting.
        redacted_sentence: The sentence without text from message bodies. Empty if the sentence
            contains no such text.
    """

    code: str
    subject: str
    state: str
    sentence: str
    remedy: str = ""
    page: str = ""
    affected_commands: int = 0
    redacted_sentence: str = ""

    @property
    def headline(self) -> str:
        """The first sentence of the description."""
        match = _HEADLINE.match(self.sentence)
        return match[0] if match else self.sentence

    @property
    def facts(self) -> str:
        """The description after its headline. May be empty."""
        return self.sentence.removeprefix(self.headline).strip()

    @property
    def problem_key(self) -> Hashable:
        """A key that tells problems with one code apart, and stays when their numbers change."""
        has_own_page = self.page not in ("", SUBSCRIPTIONS_PAGE)
        return self.code, self.state, self.page if has_own_page else self.remedy

    def to_dict(self) -> dict[str, str]:
        """Return this check result as a dictionary for JSON output and templates.

        JSON keys:
            code (string): The name of the problem or of the passed check, such as `no-consumer`. It
                stays the same when the wording changes.
            subject (string): The area that was checked: `settings`, `broker`, `topology`,
                `database`, `processes` or `work`.
            state (string): `ok`, `warning`, `wrong`, or `unknown` if the check could not run.
            sentence (string): The whole description.
            headline (string): Its first sentence.
            facts (string): The rest of it, which may be empty.
            way_out (string): What to do about it. It may be empty.
            page (string): The path of the console's page with the details. It may be empty.
        """
        return {
            "code": self.code,
            "subject": self.subject,
            "state": self.state,
            "sentence": self.sentence,
            "way_out": self.remedy,
            "page": self.page,
            "headline": self.headline,
            "facts": self.facts,
        }

    def with_error(self, label: str, error: str | None) -> CheckFinding:
        """Return a copy with an error appended to the description. `redacted` omits the error.

        The error may contain text from message bodies. The description and the remedy must not.
        """
        if not error:
            return self
        sentence = f"{self.sentence} {label}: {error_on_one_line(error)}."
        return self._replace(sentence=sentence, redacted_sentence=self.sentence)

    def redacted(self) -> CheckFinding:
        """Return a copy of this finding without any text from message bodies."""
        return self._replace(sentence=self.redacted_sentence or self.sentence)


FindingIterator = Iterator[CheckFinding]


def redundant_codes(codes: Iterable[str]) -> set[str]:
    """Return the codes to hide from people, because a finding with one of `codes` says the same."""
    # The finding about a cause gives the number of all dead letters, too.
    return {"dead-letters"} if "dead-letter-cause" in codes else set()


class CheckSubject(str):
    """A string such as `broker` that names what `doctor` checks, and creates its check results."""

    def ok(self, code: str, sentence: str) -> CheckFinding:
        """Create a check result with the state `ok`, for a `doctor` check that passed."""
        return CheckFinding(code, self, FINDING_OK, sentence)

    def warning(
        self, code: str, sentence: str, remedy: str, *, page: str = "", affected_commands: int = 0
    ) -> CheckFinding:
        """Create a check result with the state `warning`, for a problem that is not critical."""
        return CheckFinding(code, self, FINDING_WARNING, sentence, remedy, page, affected_commands)

    def wrong(
        self, code: str, sentence: str, remedy: str, *, page: str = "", affected_commands: int = 0
    ) -> CheckFinding:
        """Create a check result with the state `wrong`, for a problem that must be fixed."""
        return CheckFinding(code, self, FINDING_WRONG, sentence, remedy, page, affected_commands)

    def unknown(self, code: str, sentence: str, remedy: str) -> CheckFinding:
        """Create a check result with the state `unknown`, for a check that could not run."""
        return CheckFinding(code, self, FINDING_UNKNOWN, sentence, remedy)


SETTINGS_CHECK_SUBJECT = CheckSubject("settings")
BROKER_CHECK_SUBJECT = CheckSubject("broker")
TOPOLOGY_CHECK_SUBJECT = CheckSubject("topology")
DATABASE_CHECK_SUBJECT = CheckSubject("database")
PROCESSES_CHECK_SUBJECT = CheckSubject("processes")
BACKLOG_CHECK_SUBJECT = CheckSubject("work")
CHECK_SUBJECTS_IN_REPORT_ORDER = (
    SETTINGS_CHECK_SUBJECT,
    BROKER_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
    DATABASE_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    BACKLOG_CHECK_SUBJECT,
)
