"""What is found, each in a sentence with the way out, and all of it together."""

from collections.abc import Iterable

from persistence.engine.errors import PersistenceError
from worker.amqp.declarations import Declaration
from worker.doctor.findings import OK, STATES, SUBJECTS, UNKNOWN, WARNING, WRONG, Finding, Subject
from worker.doctor.queue_status import Queue
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs import log
from worker.runtime.showing import counted


class Report:
    def __init__(self) -> None:
        self._findings: list[Finding] = []
        self.missing: list[Declaration] = []  # what is declared nowhere
        self.queue: Queue | None = None  # if it was seen

    @property
    def findings(self) -> list[Finding]:
        """The findings, the worst first: by state, by weight, and then by subject."""
        order = {name: place for place, name in enumerate((*STATES, *SUBJECTS))}
        return sorted(self._findings, key=lambda f: (order[f.state], -f.weight, order[f.subject]))

    @property
    def summary(self) -> str:
        """Return how many findings there are of each state, as a sentence."""
        states = [finding.state for finding in self._findings]
        if set(states) <= {OK}:
            return f"All is well: {len(states)} things were examined."
        counts = ((states.count(state), state) for state in STATES)
        parts = (counted(n, one) if one == WARNING else f"{n} {one}" for n, one in counts if n)
        return f"{', '.join(parts)}."

    @property
    def exit_code(self) -> int:
        """0 when all is well, 1 when something is wrong, 2 when something could not be seen."""
        states = {finding.state for finding in self._findings}
        return 1 if WRONG in states else 2 if UNKNOWN in states else 0

    def take(self, subject: Subject, findings: Iterable[Finding]) -> None:
        """Add them as they are found; what keeps us from looking further is a finding, too."""
        try:
            for finding in findings:
                self._findings.append(finding)
        except Exception as error:  # whoever is woken at night shall see the rest all the same
            why, way_out = str(error), "Run it again; if it stays, see that server's log."
            if not isinstance(error, BrokerUnavailable | PersistenceError):
                log.debug("a look of the doctor failed", exc_info=True)
                why = f"{type(error).__name__}: {error}"
                way_out = "This is a bug of ours: LOG_LEVEL=debug shows where."
            sentence = f"It could not be looked at further: {why.rstrip('.')}."
            self._findings.append(subject.unknown(sentence, way_out))


from worker.doctor.findings import OK as OK  # noqa  TEMPORARY
from worker.doctor.findings import SETTINGS as SETTINGS  # noqa  TEMPORARY
from worker.doctor.findings import UNKNOWN as UNKNOWN  # noqa  TEMPORARY
from worker.doctor.findings import WARNING as WARNING  # noqa  TEMPORARY
from worker.doctor.findings import WRONG as WRONG  # noqa  TEMPORARY
from worker.doctor.findings import WORK as WORK  # noqa  TEMPORARY
from worker.doctor.findings import Finding as Finding  # noqa  TEMPORARY
