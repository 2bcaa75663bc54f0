"""Applies batches of deliveries. A batch that fails is divided, repeated, or has to wait."""

from collections import deque
from collections.abc import Callable
from math import inf, log2
from time import monotonic
from typing import NamedTuple, NoReturn
from uuid import UUID

from persistence.engine import errors
from persistence.engine.errors import Locked, PersistenceError, StorageUnavailable
from persistence.messages.retries import LOCK
from persistence.unit_of_work import require_write
from worker.amqp.channels import Intake
from worker.component import Component
from worker.consumer.reading import Received
from worker.consumer.steps import Endings, Processor
from worker.consumer.waiting import LOOK, Batch, Behind, Due, in_order

FIRST = 256  # commands of the first batch at most
PARTS = 32  # parts in which a batch is repeated after it has exceeded a deadline
KNOWN_FOR = 30.0  # seconds without waiting for locks, after one was held for too long
CLOSED_FOR = 2.0  # seconds until a locked table is tried again
FEW = 8  # successive conflicts that are not yet an outage
Settle = Callable[..., Endings]  # as `Processor.apply`
REMEMBERED = 1000  # commands that are applied alone
# The server cancels our statements at 0.9 of our deadline. One that was cancelled before this share
# of the deadline was therefore cancelled by somebody else.
_CANCELLED = 0.8


class Pace:
    """Chooses the size of the next batch: at most `most` commands, which should take `seconds`.

    The size at most doubles, because one fast batch proves little. The time that even a single
    command takes (network, disk) is subtracted: smaller batches would only pay it more often.

    A batch that has exceeded a deadline is repeated in small parts. If a single command is too
    slow, each part with it takes the whole deadline again. Halves would need more such parts.
    """

    def __init__(self, most: int, seconds: float) -> None:
        self._most = most
        self._seconds = seconds
        self._overhead = 0.0
        self._size = min(FIRST, most)
        self._part = 1
        self._in_parts = 0  # commands that are still to be applied in parts

    @property
    def size(self) -> int:
        return self._part if self._in_parts > 0 else self._size

    def took(self, commands: int, seconds: float) -> None:
        if commands == 1:
            # Time beyond this may be the command's own: two like it would exceed the deadline.
            self._overhead = 4 * self._seconds
        self._overhead = min(self._overhead, seconds)
        seconds -= self._overhead
        fits = self._fitting(commands, seconds)
        if self._in_parts > 0:
            self._in_parts -= commands
        elif seconds > self._seconds:
            self._size = fits
        elif commands >= self._size:
            self._size = min(self._most, 2 * commands, fits)

    def too_slow(self, commands: int, seconds: float) -> None:
        self._size = min(max(1, commands // 2), self._fitting(commands, seconds))
        self._part, self._in_parts = max(1, commands // PARTS), commands

    def halve(self, commands: int) -> None:
        """Halve the next batch, to find the command that makes it fail."""
        self._size, self._in_parts = max(1, commands // 2), 0

    def _fitting(self, commands: int, seconds: float) -> int:
        return max(1, int(commands * self._seconds / max(seconds, 1e-6)))


class Locks:
    def __init__(self) -> None:
        self.held_until = 0.0  # so long, locked aggregates are left out instead of waited for
        self.closed: dict[str, float] = {}  # until when a table is locked, by kind of aggregate
        self._conflicts = 0  # since the last batch that passed
        self._limit = FEW

    def hold(self) -> None:
        self.held_until = monotonic() + KNOWN_FOR

    def reopen(self) -> None:
        """Have the tables tried again whose time has come."""
        self.closed = {kind: until for kind, until in self.closed.items() if until > monotonic()}

    @property
    def all_conflict(self) -> bool:
        """Tell whether no batch succeeds: a single locked row would have been isolated by now."""
        return self._conflicts > self._limit

    def conflict(self, commands: int) -> None:
        """Note that a batch of so many had a conflict, but not about rows of its aggregates."""
        if not self._conflicts:
            self._limit = max(FEW, int(2 * log2(commands)))
        self._conflicts += 1

    def passed(self) -> None:
        self._conflicts = 0


class Remedy(NamedTuple):
    """What follows from an error that one command, or the size of the batch, may cause."""

    single: str  # what becomes of a single command: it FAILS, it WAITS, or ALL_WAIT
    is_over: bool = False  # another transaction caused it: the whole batch is tried again first
    is_slow: bool = False  # the batch has exceeded a deadline


FAILS, WAITS, ALL_WAIT = "fails", "waits", "all wait"
REMEDIES: dict[type[PersistenceError], Remedy] = {  # any other class is an outage: all wait
    errors.Collision: Remedy(FAILS, is_over=True),
    errors.Conflict: Remedy(WAITS, is_over=True),
    errors.Stale: Remedy(WAITS, is_over=True),
    errors.Locked: Remedy(WAITS),
    errors.Doubtful: Remedy(WAITS),
    errors.Refused: Remedy(FAILS),
    errors.TooSlow: Remedy(FAILS, is_slow=True),
    errors.Silent: Remedy(ALL_WAIT, is_slow=True),
}


class Batches:
    """Settles the deliveries of an intake, in their order."""

    def __init__(
        self, component: Component, intake: Intake, pace: Pace, locks: Locks, due: Due | None = None
    ) -> None:
        """`pace` and `locks` are kept from one connection to the next. `due`: what waits."""
        self._component = component
        self._intake = intake
        self._pace = pace
        self._locks = locks
        self._due = due
        self._processor = Processor(component, intake, due)
        self._left: deque[Received] = deque()  # taken, and still to be tried, or tried again
        self._earlier: list[Received] = []  # waiting commands that come before those
        self._tried_again = False  # the whole batch, because of another transaction
        self._cancelled_before = _CANCELLED * component.settings.database_deadline
        self._away = False  # the last batch failed as it does in an outage
        self._is_writable = False  # a test write has succeeded since
        self.failed: Batch = ()  # what has to pass before we subscribe again
        self._alone: set[UUID | None] = set()  # commands that were too slow together

    @property
    def unsettled(self) -> bool:
        return bool(self._left or self._intake)

    @property
    def idle(self) -> float:
        until_due = self._due.next_look if self._due else inf
        if self.all_wait:
            least = LOOK if self._left[0].row else 0.0  # one that is kept here stays due
            until_open = max(0.0, min(self._locks.closed.values()) - monotonic())
            return min(until_open, max(least, until_due))
        return 0.0 if self.unsettled else until_due

    @property
    def all_wait(self) -> bool:
        all_left = bool(self._left) and all(map(self._is_closed, self._left))
        return all_left and not self._intake

    def stop(self) -> None:
        if self._due:
            self._due.stop()

    def step(self) -> Endings:
        """Try the next batch; empty to try again. Raises a `PersistenceError` if all must wait."""
        if self._away and not self._is_writable:
            require_write(self._component.database)
            # If the batch still fails, a command is at fault: its trigger may use another server.
            self._is_writable = True
        batch = self._next()
        if not batch:
            return Endings()
        try:
            earlier = self._due and self._due.before(batch)
        except PersistenceError as error:
            self._fail(batch, error, rehearse=False)
        if earlier:
            self._put_back(batch)
            self._forget(earlier)
            batch = earlier
        began, wait = monotonic(), monotonic() >= self._locks.held_until
        try:
            endings = self._way(batch)(batch, wait=wait)
        except Behind as error:
            self._put_back(batch)
            self._earlier = self._due.turn_of(error.lines) if self._due else []
            self._forget(self._earlier)
            return Endings()
        except PersistenceError as error:
            if isinstance(error, Locked) and (wait or error.kind):
                return self._locked(batch, error, waited=wait)
            return self._handle_error(batch, error, monotonic() - began)
        self._pace.took(endings.total(), monotonic() - began)
        self._locks.passed()
        if endings.meets_long_lock:
            self._locks.hold()
        return self._done(batch, endings)

    def _next(self) -> list[Received]:
        """Return the next batch. Of those that wait here, all may be poison, or none."""
        if self._earlier:
            earlier, self._earlier = self._earlier, []
            return earlier
        self._locks.reopen()  # only here: in the midst of a batch, later commands would overtake
        size, are_closed = self._pace.size, bool(self._locks.closed)
        is_due = self._due is not None and not self._due.next_look
        if (self._intake or is_due) and (are_closed or not self._left):
            batch = self._processor.take(size)
            is_mixed = any(item.maybe_poison or item.row for item in batch)
            if not (self._left or self._alone or is_mixed or are_closed):
                return batch
            self._forget(batch)
            self._put_back(batch)
        batch = []
        closed: list[Received] = []
        while self._left and len(batch) < size:
            if batch and not self._go_together(batch[0], self._left[0]):
                break
            item = self._left.popleft()
            (closed if self._is_closed(item) else batch).append(item)
        self._left.extendleft(reversed(closed))
        return batch

    def _go_together(self, first: Received, other: Received) -> bool:
        if first.maybe_poison or other.maybe_poison:
            return first.maybe_poison == other.maybe_poison
        if other.tag and first.row and first.row.reason == LOCK:  # it may have to wait for it again
            return False
        return not any(item.command_id in self._alone or item.deaths for item in (first, other))

    def _is_closed(self, item: Received) -> bool:
        owner = self._component.owner(item.command) if self._locks.closed else None
        return owner is not None and owner.name in self._locks.closed

    def _way(self, batch: Batch) -> Settle:
        return self._processor.set_aside if batch[0].maybe_poison else self._processor.apply

    def _put_back(self, items: Batch) -> None:
        self._left = deque(sorted([*items, *self._left], key=in_order))

    def _forget(self, items: Batch) -> None:
        """Drop the waiting commands that we keep, as far as they are among these."""
        row_ids = {item.row.id for item in items if item.row}
        self._left = deque(item for item in self._left if not (item.row and item.row.id in row_ids))

    def _done(self, batch: Batch, endings: Endings) -> Endings:
        """Go on after a commit. Commands for which there was no time are tried again."""
        self._put_back(batch[len(endings.settled) :])
        self.failed = ()
        if not self._left:  # if some are left, one of them may have caused the error
            self._away = self._is_writable = False
        self._tried_again = False
        return endings

    def _locked(self, batch: Batch, error: Locked, *, waited: bool) -> Endings:
        """Stop waiting for locks: leave out aggregates that are locked, or a whole locked table."""
        self._tried_again = True
        if error.kind and not waited:
            self._locks.closed[error.kind] = monotonic() + CLOSED_FOR
        self._locks.hold()
        self._put_back(batch)
        if self.all_wait:
            self._fail([self._left.popleft()], error)  # the outage ends when this one could pass
        return Endings()

    def _handle_error(self, batch: Batch, error: PersistenceError, seconds: float) -> Endings:
        """Have the batch tried again, or divide it; a single command has to wait, or has failed."""
        is_away = isinstance(error, StorageUnavailable) and not isinstance(error, errors.TooSlow)
        if is_away and self._is_writable:
            error = errors.Doubtful(str(error))  # not away: a test write has just succeeded
        remedy, alone = REMEDIES.get(type(error)), len(batch) == 1
        self._tried_again = bool(remedy and remedy.is_over) and not self._tried_again
        if self._tried_again:  # reading again shows what the other transaction wrote
            self._put_back(batch)
            return Endings()
        if remedy is None or (alone and remedy.single == ALL_WAIT):
            self._fail(batch, error, rehearse=False)
        was_cancelled = isinstance(error, errors.TooSlow) and seconds < self._cancelled_before
        waits = remedy.single == WAITS or (alone and was_cancelled)
        if waits and batch[-1].tag:  # one that waits already may fail for ever, with none between
            self._locks.conflict(len(batch))
        if alone:
            return (self._postpone if waits else self._count_failure)(batch[0], error)
        self._put_back(batch)
        if remedy.is_slow:
            self._pace.too_slow(len(batch), seconds)
        else:
            self._pace.halve(len(batch))
        return Endings()

    def _fail(self, batch: Batch, error: PersistenceError, *, rehearse: bool = True) -> NoReturn:
        """Keep the batch, and raise the error: all commands have to wait.

        `rehearse`: a test write would not show that it is over. Any other batch may have a command
        that never passes, and its rehearsal would keep us from the queue for ever.
        """
        self._put_back(batch)
        self.failed = batch if rehearse else ()
        self._away, self._is_writable = True, False
        raise error

    def _count_failure(self, item: Received, error: PersistenceError) -> Endings:
        if isinstance(error, errors.TooSlow):
            if len(self._alone) > REMEMBERED:
                self._alone.clear()  # whoever still has to be alone is found again
            self._alone.add(item.command_id)
        try:
            endings = self._processor.count_failure(item, error)
        except PersistenceError as again:
            # Not even the failure can be stored. The message is held, so that it is not lost.
            reason = f"a refused command cannot be stored: {again}"
            self._fail([item], StorageUnavailable(reason))
        self._locks.passed()
        return self._done([item], endings)

    def _postpone(self, item: Received, error: PersistenceError) -> Endings:
        """Add the command to the line of its aggregate; if no batch succeeds, it is an outage."""
        if self._locks.all_conflict and not item.row:
            self._fail([item], error)
        try:
            if not self._is_writable:
                require_write(self._component.database)
            endings = self._processor.postpone(item, error)
        except PersistenceError as away:
            self._fail([item], StorageUnavailable(str(away)))
        self._is_writable = False  # the next one may fail because the database is away by now
        return self._done([item], endings)
