"""The wait lists that one batch meets: which commands they block, and how commands join them."""

from collections import Counter
from collections.abc import Mapping, Sequence, Set
from datetime import datetime, timedelta
from uuid import UUID

from domain.ids import aggregate_uuid
from persistence.waiting.kinds import InList, NewWaitingCommand, Reason
from persistence.waiting.store import WaitingCommandStore
from persistence.waiting.wait_lists import WaitListHead
from schemas.errors import Undecodable
from worker.component import Component
from worker.definition.entry import AggregateKindAndId
from worker.processing.decisions import WaitListState
from worker.processing.decoding import (
    DecodedMessage,
    aggregate_id_in_body,
    aggregate_of_message_type,
)
from worker.processing.locks.locked_commands import LockedCommands, SkippedCommand

_UNBLOCKED_WAIT_LIST_STATE = WaitListState()


def wait_list_key(component: Component, item: DecodedMessage) -> UUID | None:
    """Return the id of the wait list to which a command belongs; None if it has no aggregate.

    The key is the `aggregate_uuid` of the aggregate. If the project's classes could not make a
    command of the message, the id is read from the message, so that the command keeps its place.
    """
    if item.row is not None and item.row.list_key:
        return item.row.list_key
    if item.command is not None:
        return component.aggregate_uuid(item.command)
    if item.is_event or isinstance(item.error, Undecodable):
        return None
    aggregate = aggregate_of_message_type(component, item.message)
    aggregate_id = aggregate_id_in_body(component, item.message)
    if aggregate is None or aggregate_id is None:
        return None
    return aggregate_uuid(aggregate.name, aggregate_id)


class WaitLists:
    """Tells for each command of a batch whether it is blocked, and stores it in its list.

    Attributes:
        joined_ready_lists: How many new commands have joined each list that was ready.
        watched: The commands that have been skipped for so long that their rows may be busy, by id.
    """

    def __init__(
        self,
        component: Component,
        store: WaitingCommandStore,
        heads: Mapping[UUID, WaitListHead],
        locked_by_others: Set[AggregateKindAndId],
        locked_commands: LockedCommands,
        now: datetime,
    ) -> None:
        """Take the first row of each wait list as `heads`, not counting the batch's own rows."""
        self._component = component
        self._store = store
        self._heads = heads
        self._locked_by_others = locked_by_others
        self._locked_commands = locked_commands
        self._now = now
        self._blocked: set[UUID] = set()  # by a command of this batch that has to wait
        self._with_dated_rows = {key for key, head in heads.items() if head.has_dated_rows}
        self.joined_ready_lists = Counter[UUID]()
        self.watched: dict[UUID, SkippedCommand] = {}

    def key_of(self, item: DecodedMessage) -> UUID | None:
        return wait_list_key(self._component, item)

    def state_of(self, item: DecodedMessage) -> WaitListState:
        if not (self._heads or self._blocked or self._locked_by_others):
            return _UNBLOCKED_WAIT_LIST_STATE
        key = self.key_of(item)
        if key is None:
            return _UNBLOCKED_WAIT_LIST_STATE
        locked = self._locked_aggregates(item)
        is_locked = bool(locked)
        if key in self._blocked:
            return WaitListState(has_earlier_commands=True, is_locked=is_locked)
        head = self._heads.get(key)
        has_place = item.row is not None and item.row.list_key is not None
        if head is None or (item.row and has_place and item.row.position < head.first.position):
            if not is_locked:
                return _UNBLOCKED_WAIT_LIST_STATE
            seconds = self._locked_commands.note_skip(item.command_id)
            if item.command_id and self._locked_commands.is_watched(item.command_id):
                self.watched[item.command_id] = SkippedCommand(key, locked)
            return WaitListState(is_locked=True, retry_delay=timedelta(seconds=seconds))
        is_ready = head.first.is_ready(self._now) and not is_locked
        return WaitListState(has_earlier_commands=True, is_ready=is_ready, is_locked=is_locked)

    def block(self, key: UUID) -> None:
        """Mark an aggregate's wait list as blocked, so the batch's later commands for it wait."""
        self._blocked.add(key)

    def note_dated_row(self, key: UUID) -> None:
        """Record that a wait list ends with a delayed command that is due but not yet placed."""
        self._with_dated_rows.add(key)

    def append(self, item: DecodedMessage, new: NewWaitingCommand) -> None:
        """Store a command as the last one of its aggregate's wait list."""
        key = self.key_of(item)
        assert key is not None
        self._count_join(item, key)
        if key in self._with_dated_rows:
            head = self._heads.get(key)
            behind_dated_rows = head.last_date if head else self._now
            self._store.append_at(new, key, behind_dated_rows, Reason.TURN)
        else:
            self._store.append(new, key)

    def put_first(
        self, item: DecodedMessage, new: NewWaitingCommand, due_at: datetime, reason: Reason
    ) -> None:
        """Store a command so that the later ones of its aggregate, if it has one, wait too."""
        key = self.key_of(item)
        if key is None:
            self._store.append_at(new, None, due_at, reason)
            return
        self.block(key)
        place = item.row.wait.place if item.row and isinstance(item.row.wait, InList) else None
        self._store.put_first(new, key, due_at, reason, place)

    def _count_join(self, item: DecodedMessage, key: UUID) -> None:
        if self.state_of(item).is_ready:
            self.joined_ready_lists[key] += 1

    def _locked_aggregates(self, item: DecodedMessage) -> Sequence[AggregateKindAndId]:
        owner = self._component.aggregate_for(item.command) if self._locked_by_others else None
        if owner is None or item.command is None:
            return ()
        named = owner.referenced_aggregates(item.command)
        return [aggregate for aggregate in named if aggregate in self._locked_by_others]
