"""Remembers what recent commands could not share, and tells which ones fit into a transaction.

What a command does shows only after it has run, so its type serves as the forecast.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from math import inf
from uuid import UUID

from persistence.batches.proof import doubts
from persistence.batches.proof.doubts import Doubt, Verdict
from worker.component import Component
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.runtime.logs.logger import log

# A type keeps a verdict until so many of its commands have given no reason for it.
COMMANDS_ALONE = 300

_LOG_EVENTS = {
    Verdict.RUNS_ALONE: "commands of this type run alone",
    Verdict.SEES_TIME: "commands of this type see the transaction's time",
    Verdict.COMMITS_ALONE: "commands of this type commit alone",
}


@dataclass(slots=True)
class _Forecast:
    doubt: Doubt
    commands_left: int


class Forecasts:
    """What a consumer has learned from its batches.

    Attributes:
        max_size: The number of commands whose aggregates fit into memory.
    """

    def __init__(self, component: Component) -> None:
        self._component = component
        # By the type of the message, since a waiting command is not decoded yet.
        self._by_type: dict[str | None, dict[Verdict, _Forecast]] = {}
        self._suspect_ids: set[UUID | None] = set()
        self._logged: set[object] = set()
        self.max_size = inf

    # Asking

    def has_verdict(self, item: DecodedMessage, verdict: Verdict) -> bool:
        return item.message.type in self._by_type and verdict in self._by_type[item.message.type]

    def commits_alone(self, item: DecodedMessage) -> bool:
        return item.command_id in self._suspect_ids or self.has_verdict(item, Verdict.COMMITS_ALONE)

    def uses_other_connection(self, item: DecodedMessage) -> bool:
        forecast = self._by_type.get(item.message.type, {}).get(Verdict.COMMITS_ALONE)
        return forecast is not None and forecast.doubt is doubts.OTHER_CONNECTION

    def open_admission(self) -> Admission | None:
        """Begin to choose the commands of a transaction. None means that all may share it."""
        verdicts = {verdict for forecasts in self._by_type.values() for verdict in forecasts}
        if verdicts - {Verdict.RUNS_ALONE} or self._suspect_ids or self.max_size < inf:
            return Admission(self, self._component)
        return None

    # Learning

    def note_doubts(self, item: DecodedMessage, found: Sequence[Doubt]) -> None:
        if item.command is None:  # Its sender may have made the type up.
            return
        for doubt in found:
            forecasts = self._by_type.setdefault(item.message.type, {})
            forecasts[doubt.verdict] = _Forecast(doubt, COMMANDS_ALONE)
            if self._is_new((item.message.type, doubt.verdict)):
                log.info(
                    _LOG_EVENTS[doubt.verdict],
                    command_type=item.message.type,
                    because=doubt.reason,
                    to_share=doubt.remedy,
                )

    def count_command(self, item: DecodedMessage, verdicts: Iterable[Verdict]) -> None:
        """Count a command that was examined for some verdicts. Call this before `note_doubts`."""
        if item.message.type in self._by_type:
            forecasts = self._by_type[item.message.type]
            for verdict in forecasts.keys() & verdicts:
                forecasts[verdict].commands_left -= 1

    def note_suspects(self, items: MessageBatch, doubt: Doubt) -> None:
        """Let each command of a batch commit alone, because any of them may be the cause."""
        self._suspect_ids = {item.command_id for item in items}
        if self._is_new(doubt):
            log.info("commands commit alone", because=doubt.reason, to_share=doubt.remedy)

    def limit_size(self, command_count: int) -> None:
        self.max_size = command_count

    def note_commit(self, items: MessageBatch, *, has_room_for_twice: bool) -> None:
        """Forget the reasons that are old enough. A batch that is repeated still needs them."""
        if self._suspect_ids:
            self._suspect_ids -= {item.command_id for item in items}
        if has_room_for_twice and len(items) >= self.max_size:
            self.max_size *= 2
        for message_type, forecasts in list(self._by_type.items()):
            for verdict, forecast in list(forecasts.items()):
                if forecast.commands_left <= 0:
                    del forecasts[verdict]
            if not forecasts:
                del self._by_type[message_type]

    def _is_new(self, subject: object) -> bool:
        is_new = subject not in self._logged
        self._logged.add(subject)
        return is_new


class Admission:
    """Admits the commands of one transaction, in their order, until it refuses one."""

    def __init__(self, forecasts: Forecasts, component: Component) -> None:
        self._forecasts = forecasts
        self._component = component
        self._aggregates: set[object] = set()
        self._count = 0
        self._is_closed = False

    def admits(self, item: DecodedMessage) -> bool:
        forecasts = self._forecasts
        commits_alone = forecasts.commits_alone(item)
        if self._count and (self._is_closed or commits_alone or self._count >= forecasts.max_size):
            return False
        aggregates = self._aggregates_of(item)
        is_first = self._aggregates.isdisjoint(aggregates)
        if not is_first and forecasts.has_verdict(item, Verdict.SEES_TIME):
            return False
        self._aggregates.update(aggregates)
        self._count += 1
        self._is_closed = commits_alone
        return True

    def _aggregates_of(self, item: DecodedMessage) -> list[object]:
        entry = self._component.aggregate_for(item.command)
        if entry and item.command:
            return list(entry.referenced_aggregates(item.command))
        return [item.row.list_key] if item.row and item.row.list_key else []
