"""Checks: findings."""

from collections.abc import Iterator
from typing import Any, NamedTuple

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
