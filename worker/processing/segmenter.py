"""Divides a batch into segments, so that it ends as its commands would one by one.

Harmless neighbours share a segment. Any other command *runs alone*: it has a segment of its own.
Whether a command is harmless shows only after it has run, so its type serves as the forecast.
"""

from collections.abc import Callable, Iterable
from itertools import takewhile

from persistence.engine.errors import StatementRefused, UnprovenCommand
from persistence.unit_of_work import UnitOfWork, batch_of, begin_next_segment
from worker.definition.aggregate import AggregateKindAndId
from worker.dispatch import Dispatcher
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.repetition import Plan, Planner


class Segmenter:
    """Gives each command of a batch its segment, with its aggregates loaded.

    Args:
        unit: The unit of work of the first segment, which has loaded the whole batch.
        dispatcher: The handlers.
        batch: The commands.
        plan: How this transaction runs them.
        planner: Knows and learns which types run alone.
        load: Loads the aggregates of some commands into the current segment.
    """

    def __init__(
        self,
        unit: UnitOfWork,
        dispatcher: Dispatcher,
        batch: MessageBatch,
        plan: Plan,
        planner: Planner,
        load: Callable[[MessageBatch], object],
    ) -> None:
        self._first_unit = unit
        self._unit = unit
        self._segment = batch_of(unit).segment
        self._dispatcher = dispatcher
        self._batch = batch
        self._runs_all_alone = plan.runs_all_alone
        self._planner = planner
        self._load = load
        self._start = 0  # the position of the segment's first command
        self._loaded_until = len(batch)
        self._load_size = len(batch)
        self._is_alone = False  # about the latest command

    def begin_command(self, position: int) -> None:
        """Write the segment and begin another, unless the command may join it."""
        item = self._batch[position]
        follows_lone_command = self._is_alone
        self._is_alone = not self._may_share(item)
        if self._is_alone or follows_lone_command:
            self._begin_segment(position)
        elif self._segment.has_stale and self._segment.is_stale_for(self._named_by(item)):
            # The next segment may be as short, and would have loaded more in vain.
            self._load_size = position - self._start
            self._begin_segment(position)
        if self._unit is not self._first_unit:
            self._dispatcher.prepare(item.command)
        if position >= self._loaded_until:
            self._load_from(position)

    def end_command(self, position: int) -> None:
        """Let a command that was not proven to be harmless end its segment.

        Raises:
            UnprovenCommand: It is too late for that.
            StatementRefused: The batch must be split until its refused command is alone.
        """
        item = self._batch[position]
        segment = self._segment
        if self._runs_all_alone and segment.has_written_rows_singly():
            # A trigger would notice that, and the refusal may be that of another command.
            raise StatementRefused("The database has refused a command of the batch.")
        if segment.doubt is None:
            if self._is_alone and segment.command_count:
                self._planner.note_harmless(item)
            return
        self._planner.note_doubt(item, segment.doubt)
        if not (self._is_alone or segment.was_alone(self._named_by(item))):
            raise UnprovenCommand(f"{item.message.type} must run alone: {segment.doubt.reason}.")
        self._is_alone = True

    def _named_by(self, item: DecodedMessage) -> Iterable[AggregateKindAndId]:
        return self._dispatcher.aggregates_of(item.command)

    def _may_share(self, item: DecodedMessage) -> bool:
        return not (self._runs_all_alone or self._planner.runs_alone(item))

    def _begin_segment(self, position: int) -> None:
        self._unit = begin_next_segment(self._unit)
        self._segment = batch_of(self._unit).segment
        self._dispatcher.begin_segment(self._unit)
        self._start = position
        self._loaded_until = position

    def _load_from(self, position: int) -> None:
        """Load the aggregates of a command, and of those that will probably share its segment."""
        items = [self._batch[position]]
        if not self._is_alone:
            size = max(self._load_size, position - self._start)
            items += takewhile(self._may_share, self._batch[position + 1 : position + size])
        self._load(items)
        self._loaded_until = position + len(items)
