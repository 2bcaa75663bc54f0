"""What is found, each in a sentence with the way out, and all of it together."""

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from persistence.engine.errors import PersistenceError
from worker.amqp.declarations import Declaration
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs import log
from worker.runtime.showing import counted

OK, WARNING, WRONG, UNKNOWN = "ok", "warning", "wrong", "unknown"
STATES = WRONG, UNKNOWN, WARNING, OK  # the worst first


class Finding(NamedTuple):
    """`wrong` breaks a promise or will; `warning` is for people to know; `unknown` was not seen.

    `outline`: the sentence without the words of senders, if it has any. `page`: of the console,
    where one sees more. `weight`: how many commands it hits now.
    """

    subject: str
    state: str
    sentence: str
    way_out: str = ""
    outline: str = ""
    page: str = ""
    weight: int = 0

    @property
    def key(self) -> object:
        """What stays the same as long as it is found again, whatever its numbers are by then."""
        return self.subject, self.state, self.page or self.way_out

    def told(self, *, bodies: bool = True) -> dict[str, str]:
        """Return it as programs and pages get it; `bodies`: with the words of senders."""
        texts = self._asdict()
        outline, _ = texts.pop("outline"), texts.pop("weight")
        return texts if bodies or not outline else texts | {"sentence": outline}


Findings = Iterator[Finding]


class Subject(str):
    """What is looked at; it makes the findings about itself."""

    def ok(self, sentence: str) -> Finding:
        return Finding(self, OK, sentence)

    def warning(self, sentence: str, way_out: str, **more: Any) -> Finding:
        return Finding(self, WARNING, sentence, way_out, **more)

    def wrong(self, sentence: str, way_out: str, **more: Any) -> Finding:
        return Finding(self, WRONG, sentence, way_out, **more)

    def unknown(self, sentence: str, way_out: str) -> Finding:
        return Finding(self, UNKNOWN, sentence, way_out)


_NAMES = "settings", "broker", "topology", "database", "processes", "work"
SUBJECTS = SETTINGS, BROKER, TOPOLOGY, DATABASE, PROCESSES, WORK = tuple(map(Subject, _NAMES))


class Queue(NamedTuple):
    """The command queue. Only the management API knows what is `held`, up to ten seconds late."""

    ready: int
    consumers: int
    held: int | None = None
    nodes_down: tuple[str, ...] | None = None  # among its members; None without that API

    def waiting(self, known_held: int = 0) -> str:
        """Say how many commands wait; `known_held`: as many as consumers have told of."""
        count = self.ready + max(self.held or 0, known_held)
        if self.consumers and not count:
            return "how many commands wait with consumers is not known"
        least = "at least " if self.consumers else ""
        return f"{least}{counted(count, 'command')} wait{'s' * (count == 1)}"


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
