"""The report of `worker doctor`: all check results by severity, a summary and an exit code."""

from collections import Counter
from collections.abc import Iterable

from persistence.engine.errors import PersistenceError
from persistence.processes.reports import ProcessStatus
from worker.amqp.bindings import Binding
from worker.amqp.declarations import Declaration
from worker.component import Component
from worker.operations.doctor.findings import (
    CHECK_SUBJECTS_IN_REPORT_ORDER,
    FINDING_OK,
    FINDING_STATES_WORST_FIRST,
    FINDING_UNKNOWN,
    FINDING_WARNING,
    FINDING_WRONG,
    CheckFinding,
    CheckSubject,
    redundant_codes,
)
from worker.operations.doctor.foreign_queues import ForeignQueueStatus
from worker.operations.doctor.queue_status import QueueStatus
from worker.operations.doctor.subscription_status import SubscriptionStatus
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs.logger import log
from worker.runtime.units import format_count_with_noun

# The problems that cause others. Each group can cause those below it, and any that is not listed.
CAUSES_DEEPEST_FIRST = (
    {
        "invalid-setting",
        "invalid-definition",
        "broker-unavailable",
        "broker-alarm",
        "broker-nodes-down",
        "broker-too-old",
        "database-unavailable",
        "database-timeout",
        "database-slow",
        "database-unsuitable",
        "schema-behind",
        "migration-missing",
        "standby-missing",
        "writes-refused",
    },
    {"permission-missing", "topic-permission-missing", "incoming-privileges-missing"},
    {"queue-missing", "dead-letter-queue-missing", "exchange-missing", "wrong-arguments"},
    {"handler-hangs", "consumer-locked", "consumer-stalled", "consumer-unresponsive"},
    {"takeover-pending"},
    {"no-consumer", "no-relay", "relay-blocked"},
)


class DoctorReport:
    """Collects the check results of one run of `worker doctor`.

    Attributes:
        component: The project's component, or None if it cannot be loaded.
        missing_declarations: The queues and exchanges that do not exist on the broker.
        queue_status: The status of the command queue, or None if it could not be read.
        subscription_status: The same for the queue of subscriptions and its exchanges.
        foreign_queues: The status of each foreign queue, if the broker could be asked.
        missing_bindings: The bindings of the queue of subscriptions that are known not to exist.
        processes: The component's processes; None if the database could not be read.
    """

    def __init__(self) -> None:
        self._findings: list[CheckFinding] = []
        self._unchecked_subjects: set[str] = set()
        self.component: Component | None = None
        self.missing_declarations: list[Declaration] = []
        self.queue_status: QueueStatus | None = None
        self.subscription_status: SubscriptionStatus | None = None
        self.foreign_queues: list[ForeignQueueStatus] = []
        self.missing_bindings: list[Binding] = []
        self.processes: list[ProcessStatus] | None = None

    @property
    def findings(self) -> list[CheckFinding]:
        """The check results, worst first. Of equally severe ones, causes precede their symptoms."""
        shown = [
            finding
            for finding in self._findings
            if finding.state != FINDING_OK or finding.subject not in self._unchecked_subjects
        ]
        return sorted(shown, key=_severity_sort_key)

    @property
    def distinct_findings(self) -> list[CheckFinding]:
        """The findings for people, which leave out those that only repeat others."""
        redundant = redundant_codes(finding.code for finding in self._findings)
        return [finding for finding in self.findings if finding.code not in redundant]

    @property
    def passed_subjects(self) -> list[str]:
        """The subjects all of whose checks have passed."""
        findings = self.findings
        with_problems = {finding.subject for finding in findings if finding.state != FINDING_OK}
        subjects = dict.fromkeys(finding.subject for finding in findings)
        return [subject for subject in subjects if subject not in with_problems]

    @property
    def summary(self) -> str:
        """A sentence that counts the distinct findings."""
        return summarize(self.distinct_findings)

    @property
    def exit_code(self) -> int:
        """The process exit code: 1 if a check failed, 2 if one could not be made, otherwise 0."""
        states = {finding.state for finding in self._findings}
        if FINDING_WRONG in states:
            return 1
        if FINDING_UNKNOWN in states:
            return 2
        return 0

    def add_findings(self, subject: CheckSubject, findings: Iterable[CheckFinding]) -> None:
        """Add a check's results to the report. If the check raises, add an `unknown` result.

        The findings that the check yielded before the exception are kept.
        """
        try:
            for finding in findings:
                self._findings.append(finding)
        except Exception as error:  # One broken check must not hide the results of the others.
            self._findings.append(_explain_aborted_check(subject, error))

    def mark_unchecked(self, code: str, subject: CheckSubject, sentence: str, remedy: str) -> None:
        """Report a subject as `unknown`, and hide those of its checks that passed.

        A few passed checks would suggest that the subject is healthy. Problems stay visible.
        """
        self._unchecked_subjects.add(subject)
        self._findings.append(subject.unknown(code, sentence, remedy))


def summarize(findings: Iterable[CheckFinding]) -> str:
    """Count findings by their severity, as in `1 wrong, 9 ok`."""
    counts = Counter(finding.state for finding in findings)
    if set(counts) <= {FINDING_OK}:
        return f"No problems found: {format_count_with_noun(counts[FINDING_OK], 'check')} passed."
    parts = []
    for state in FINDING_STATES_WORST_FIRST:
        if not counts[state]:
            continue
        if state == FINDING_WARNING:  # The only state that is a noun, and so has a plural.
            parts.append(format_count_with_noun(counts[state], state))
        else:
            parts.append(f"{counts[state]} {state}")
    return f"{', '.join(parts)}."


def _severity_sort_key(finding: CheckFinding) -> tuple[int, int, int, int]:
    """Return the sort key that puts the most severe `doctor` check result first."""
    return (
        FINDING_STATES_WORST_FIRST.index(finding.state),
        _rank_as_cause(finding.code),
        -finding.affected_commands,
        CHECK_SUBJECTS_IN_REPORT_ORDER.index(finding.subject),
    )


def _rank_as_cause(code: str) -> int:
    ranks = (rank for rank, codes in enumerate(CAUSES_DEEPEST_FIRST) if code in codes)
    return next(ranks, len(CAUSES_DEEPEST_FIRST))


def _explain_aborted_check(subject: CheckSubject, error: Exception) -> CheckFinding:
    """Return an `unknown` check result for a `doctor` check that raised an exception."""
    if isinstance(error, BrokerUnavailable | PersistenceError):
        reason = str(error)
        remedy = "Run the doctor again. If the error persists, check the server's log."
    else:
        log.debug("a check of the doctor failed", exc_info=True)
        reason = f"{type(error).__name__}: {error}"
        remedy = "This is a bug. Run the doctor with LOG_LEVEL=debug to get the traceback."
    return subject.unknown(
        "checks-aborted", f"Some {subject} checks did not run. Error: {reason.rstrip('.')}.", remedy
    )
