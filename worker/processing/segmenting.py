"""Divides the commands of a transaction into segments.

Harmless neighbours share a segment. Any other command *runs alone*: it has a segment of its own.
"""

from collections.abc import Callable, Iterable
from itertools import takewhile

from persistence.aggregates.identity_map import SavedEvent
from persistence.batches.batch import Batch
from persistence.batches.proof.doubts import Doubt, Verdict
from persistence.engine.errors import SmallerBatchRequired, UnprovenCommand
from worker.definition.entry import AggregateKindAndId
from worker.dispatch import Dispatcher
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.forecasts import Forecasts
from worker.processing.repetition import Plan

_ALL_VERDICTS = tuple(Verdict)


class Segmenter:
    """Gives each command of a batch its segment, with its aggregates loaded.

    Args:
        batch: The transaction, whose first segment has loaded the aggregates of all commands.
        dispatcher: The handlers.
        items: The commands.
        plan: How this transaction runs them.
        forecasts: Knows and learns which types run alone.
        load: Loads the aggregates of some commands into the current segment.
    """

    def __init__(
        self,
        batch: Batch,
        dispatcher: Dispatcher,
        items: MessageBatch,
        plan: Plan,
        forecasts: Forecasts,
        load: Callable[[MessageBatch], object],
    ) -> None:
        self._batch = batch
        self._dispatcher = dispatcher
        self._items = items
        self._runs_all_alone = plan.runs_all_alone
        self._forecasts = forecasts
        self._load = load
        self._start = 0  # the position of the segment's first command
        self._loaded_until = len(items)
        self._load_size = len(items)
        self._is_alone = False  # about the latest command
        self._active = (0, len(items))  # the range of `active_items`
        self._new_events: list[SavedEvent] = []
        self._changed: set[AggregateKindAndId] = set()  # by the events before those

    @property
    def active_items(self) -> MessageBatch:
        """The commands for which the project's code has run last: one, or those being written."""
        return self._items[slice(*self._active)]

    def begin_command(self, position: int) -> None:
        """Write the segment and begin another, unless the command may join it."""
        item = self._items[position]
        segment = self._batch.segment
        follows_lone_command = self._is_alone
        self._is_alone = not self._may_share(item)
        if self._is_alone or follows_lone_command or self._dispatcher.needs_new_segment:
            self._begin_segment(position)
        elif segment.has_stale and segment.is_stale_for(self._named_by(item)):
            # The next segment may be as short, and would have loaded more in vain.
            self._load_size = position - self._start
            self._begin_segment(position)
        self._active = (position, position + 1)
        if self._is_alone:
            self._dispatcher.prepare(item.command)
        else:
            self._dispatcher.prepare_for_sharing(item.command)
        if position >= self._loaded_until:
            self._load_from(position)

    def end_command(self, position: int) -> None:
        """Carry out the verdicts about the command that has just run.

        Raises:
            ShortcutFailed: It is too late for that.
        """
        item = self._items[position]
        segment = self._batch.segment
        self._batch.require_shared_transaction()
        found = segment.take_doubts()
        if found is None or item.command is None:  # No handler has run.
            return
        self._forecasts.count_command(item, _ALL_VERDICTS)
        if found:
            self._forecasts.note_doubts(item, found)
        for doubt in found:
            self._carry_out(doubt, position)
        self._new_events += segment.saved_events
        if not self._is_alone:
            self._dispatcher.drop_handler_if_changed(item.command)
        self._active = (self._start, position + 1)

    def _carry_out(self, doubt: Doubt, position: int) -> None:
        item = self._items[position]
        problem = f"{item.message.type}: {doubt.reason}."
        match doubt.verdict:
            case Verdict.COMMITS_ALONE:
                raise SmallerBatchRequired(problem, size=position or 1)
            case Verdict.SEES_TIME if not self._is_first_of_its_aggregates(item):
                raise SmallerBatchRequired(problem, size=position)
            case Verdict.RUNS_ALONE:
                if not (self._is_alone or self._batch.segment.was_alone(self._named_by(item))):
                    raise UnprovenCommand(problem)
                self._is_alone = True

    def _is_first_of_its_aggregates(self, item: DecodedMessage) -> bool:
        self._changed.update(_aggregates_of(self._new_events))
        self._new_events.clear()
        saved = _aggregates_of(self._batch.segment.saved_events)
        return self._changed.isdisjoint([*self._named_by(item), *saved])

    def _named_by(self, item: DecodedMessage) -> Iterable[AggregateKindAndId]:
        return self._dispatcher.aggregates_of(item.command)

    def _may_share(self, item: DecodedMessage) -> bool:
        return not (self._runs_all_alone or self._forecasts.has_verdict(item, Verdict.RUNS_ALONE))

    def _begin_segment(self, position: int) -> None:
        self._batch.begin_next_segment()
        self._active = (position, position + 1)
        self._dispatcher.begin_segment()
        self._start = position
        self._loaded_until = position

    def _load_from(self, position: int) -> None:
        """Load the aggregates of a command, and of those that will probably share its segment."""
        items = [self._items[position]]
        if not self._is_alone:
            size = max(self._load_size, position - self._start)
            items += takewhile(self._may_share, self._items[position + 1 : position + size])
        self._load(items)
        self._loaded_until = position + len(items)


def _aggregates_of(events: Iterable[SavedEvent]) -> list[AggregateKindAndId]:
    return [(event.aggregate_type, event.aggregate_id) for event in events]
