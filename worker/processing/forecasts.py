"""Remembers what recent commands could not share, and tells which ones fit into a transaction.

What a command does shows only after it has run, so its type serves as the forecast.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from math import inf
from threading import Lock
from uuid import UUID

from persistence.batches.proof.doubts import Doubt, Verdict
from worker.component import Component
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.runtime.logs.logger import log

# A type keeps a verdict until so many of its commands have given no reason for it.
COMMANDS_ALONE = 300
SLOW_HANDLER_SECONDS = 0.0005
MAX_VOTES = 20  # on whether a type is slow. So many of its latest handlers can change that.
MIN_VOTES_FOR_SLOW = 2  # Any first call may be slow.

_LOG_EVENTS = {
    Verdict.RUNS_ALONE: "commands of this type run alone",
    Verdict.SEES_TIME: "commands of this type see the transaction's time",
    Verdict.COMMITS_ALONE: "commands of this type commit alone",
}


@dataclass(slots=True)
class _Forecast:
    commands_left: int = 0
    needs_savepoint: bool = False


class Forecasts:
    """What a consumer has learned from its batches. All lanes share it.

    Attributes:
        max_aggregates: How many aggregates fit into memory. Those of one command always must.
    """

    def __init__(self, component: Component) -> None:
        self._component = component
        # By the type of the message, since a waiting command is not decoded yet.
        self._by_type: dict[str | None, dict[Verdict, _Forecast]] = {}
        self._suspect_ids: set[UUID | None] = set()
        self._logged: set[object] = set()
        self._slow_votes: dict[str | None, int] = {}
        self._mutex = Lock()  # for changes of `_by_type`, and loops over it
        self.max_aggregates = inf

    # Asking

    def has_verdict(self, item: DecodedMessage, verdict: Verdict) -> bool:
        return verdict in self._by_type.get(item.message.type, ())

    def commits_alone(self, item: DecodedMessage) -> bool:
        return item.command_id in self._suspect_ids or self.has_verdict(item, Verdict.COMMITS_ALONE)

    def needs_savepoint(self, item: DecodedMessage) -> bool:
        forecast = self._by_type.get(item.message.type, {}).get(Verdict.COMMITS_ALONE)
        return forecast is not None and forecast.needs_savepoint

    def is_slow(self, item: DecodedMessage) -> bool:
        """Tell whether a command shares less, or most of its type's recent handlers took long."""
        if self._slow_votes.get(item.message.type, 0) >= MIN_VOTES_FOR_SLOW:
            return True
        return self.has_verdict(item, Verdict.RUNS_ALONE) or self.commits_alone(item)

    @property
    def knows_slow_commands(self) -> bool:
        most_votes = max(self._slow_votes.values(), default=0)
        return bool(self._by_type or self._suspect_ids) or most_votes >= MIN_VOTES_FOR_SLOW

    def open_admission(self) -> Admission | None:
        """Begin to choose the commands of a transaction. None means that all may share it."""
        with self._mutex:
            verdicts = {verdict for forecasts in self._by_type.values() for verdict in forecasts}
        if verdicts - {Verdict.RUNS_ALONE} or self._suspect_ids or self.max_aggregates < inf:
            return Admission(self, self._component)
        return None

    # Learning

    def note_doubts(self, item: DecodedMessage, found: Sequence[Doubt]) -> None:
        if item.command is None:  # Its sender may have made the type up.
            return
        for doubt in found:
            with self._mutex:
                forecasts = self._by_type.setdefault(item.message.type, {})
                forecast = forecasts.setdefault(doubt.verdict, _Forecast())
                forecast.commands_left = COMMANDS_ALONE
                forecast.needs_savepoint |= doubt.needs_savepoint
            if self._is_new((item.message.type, doubt.verdict)):
                log.info(
                    _LOG_EVENTS[doubt.verdict],
                    command_type=item.message.type,
                    because=doubt.reason,
                    to_share=doubt.remedy,
                )

    def count_command(self, item: DecodedMessage, verdicts: Iterable[Verdict]) -> None:
        """Count a command that was examined for some verdicts. Call this before `note_doubts`."""
        if forecasts := self._by_type.get(item.message.type):
            with self._mutex:
                for verdict in forecasts.keys() & verdicts:
                    forecasts[verdict].commands_left -= 1

    def note_time(self, item: DecodedMessage, seconds: float) -> None:
        """Count the time of a command's handler."""
        vote = 1 if seconds > SLOW_HANDLER_SECONDS else -1
        votes = self._slow_votes.get(item.message.type, 0) + vote
        if -MAX_VOTES <= votes <= MAX_VOTES:
            self._slow_votes[item.message.type] = votes

    def note_suspects(self, items: MessageBatch, doubt: Doubt) -> None:
        """Let each command of a batch commit alone, because any of them may be the cause."""
        self.let_commit_alone(items)
        if self._is_new(doubt):
            log.info("commands commit alone", because=doubt.reason, to_share=doubt.remedy)

    def let_commit_alone(self, items: MessageBatch) -> None:
        self._suspect_ids = {item.command_id for item in items}

    def note_too_large(self, items: MessageBatch) -> None:
        self.max_aggregates = max(1, min(self.max_aggregates, self._count_aggregates(items)) // 2)

    def note_commit(self, items: MessageBatch, *, has_room_for_twice: bool) -> None:
        """Forget the reasons that are old enough. A batch that is repeated still needs them."""
        if self._suspect_ids:
            self._suspect_ids.difference_update([item.command_id for item in items])
        is_limited = self.max_aggregates < inf
        if (
            is_limited
            and has_room_for_twice
            and self._count_aggregates(items) >= self.max_aggregates
        ):
            self.max_aggregates *= 2
        with self._mutex:
            self._forget_old_verdicts()

    def _forget_old_verdicts(self) -> None:
        for message_type, forecasts in list(self._by_type.items()):
            for verdict, forecast in list(forecasts.items()):
                if forecast.commands_left <= 0:
                    del forecasts[verdict]
            if not forecasts:
                del self._by_type[message_type]

    def _count_aggregates(self, items: MessageBatch) -> int:
        return len({each for item in items for each in _aggregates_of(self._component, item)})

    def _is_new(self, subject: object) -> bool:
        with self._mutex:
            is_new = subject not in self._logged
            self._logged.add(subject)
        return is_new


class Admission:
    """Admits the commands of one transaction, in their order, until it refuses one."""

    def __init__(self, forecasts: Forecasts, component: Component) -> None:
        self._forecasts = forecasts
        self._component = component
        self._aggregates: set[object] = set()
        self._has_admitted = False
        self._is_closed = False

    def admits(self, item: DecodedMessage) -> bool:
        forecasts = self._forecasts
        commits_alone = forecasts.commits_alone(item)
        aggregates = _aggregates_of(self._component, item)
        if self._has_admitted and (
            self._is_closed or commits_alone or not self._fits(item, aggregates)
        ):
            return False
        self._aggregates |= aggregates
        self._has_admitted = True
        self._is_closed = commits_alone
        return True

    def _fits(self, item: DecodedMessage, aggregates: set[object]) -> bool:
        new = aggregates - self._aggregates
        if new and len(self._aggregates) + len(new) > self._forecasts.max_aggregates:
            return False
        return new == aggregates or not self._forecasts.has_verdict(item, Verdict.SEES_TIME)


def _aggregates_of(component: Component, item: DecodedMessage) -> set[object]:
    """Return the aggregates that a command names. Until it is decoded, its wait list stands in."""
    entry = component.aggregate_for(item.command)
    if entry and item.command:
        return set(entry.referenced_aggregates(item.command))
    return {item.row.list_key} if item.row and item.row.list_key else set()
