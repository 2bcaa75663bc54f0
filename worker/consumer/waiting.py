"""Waiting commands: when each is due, the line of its aggregate, and taking those that are due."""

from collections.abc import Sequence, Set
from datetime import timedelta
from math import inf
from random import uniform
from time import monotonic
from typing import NamedTuple
from uuid import UUID

from persistence.messages.inbox import InboxEntry
from persistence.messages.outbox import RETRYING
from persistence.messages.retries import TURN, DueCommands, RetryRow
from persistence.unit_of_work import UnitOfWork
from worker.aggregate_entry import Named
from worker.amqp.wire import ATTEMPT_HEADER, FIRST_HEADER, HISTORY_HEADER, now_text
from worker.component import Component
from worker.consumer.active import ActiveLock
from worker.consumer.reading import Reader, Received
from worker.settings import Settings

FEW = 7  # latest attempts whose times are kept, besides the first three
# Thousands may be due at once. While new commands arrive, a batch now and then takes `SHARE` of
# them along, `RATE` a second; or as many as have arrived, if that is more. The batches between are
# as fast as usual. Smaller shares would slow down every batch, and need more time in all.
SHARE, RATE = 250, 950
QUIET = 1.0  # seconds without a new command, after which whole batches are taken
LOOK = 0.5  # seconds between two looks for what others have made due
LINES_INTERVAL = 2.0  # seconds between two looks for lines that nobody has continued

Batch = Sequence[Received]


class Behind(Exception):
    """Waiting commands of the same aggregates have to be applied before this batch."""

    def __init__(self, lines: Set[UUID]) -> None:
        super().__init__("waiting commands come first")
        self.lines = lines


def in_order(received: Received) -> tuple[int, int]:
    """Sort waiting commands first, by their places; then the others, as they were delivered."""
    return received.tag, received.row.place if received.row else 0


class Lines:
    """The waiting commands of the aggregates of one batch; those of an aggregate form its line.

    Usually there are none. While a line is held, each further command of its aggregate joins it.
    """

    def __init__(self, component: Component, locked: set[Named], why: str | None = None) -> None:
        """`locked`: aggregates that others have locked. `why` all have to wait, if so."""
        self._component = component
        self._locked = locked
        self.why_all_wait = why
        self._held: set[UUID | None] = set()
        self._firsts: dict[UUID | None, RetryRow] = {}  # of the commands that are not in the batch

    def read(self, unit: UnitOfWork, lines: Set[UUID], batch: Batch) -> set[UUID]:
        """Read the first row of each line outside the batch; return lines that could go on."""
        in_batch = {received.row.id for received in batch if received.row}
        self._firsts = {first.line: first for first in unit.retries.firsts(lines, in_batch)}
        new, now = {self.of(received) for received in batch if not received.row}, unit.now()
        ready = {line for line, first in self._firsts.items() if line and first.is_ready(now)}
        return ready & new - {aggregate_id for _, aggregate_id in self._locked}

    def of(self, received: Received) -> UUID | None:
        """Return the id of the aggregate whose line the command joins if it has to wait."""
        return self._component.aggregate_id(received.command)

    def must_wait(self, received: Received) -> bool:
        if self.why_all_wait or not (self._held or self._locked or self._firsts):
            return bool(self.why_all_wait)
        owner, command = self._component.owner(received.command), received.command
        if owner is None or command is None:
            return False
        is_locked = not self._locked.isdisjoint(owner.named_by(command))
        return is_locked or self._is_behind(received, owner.key(command))

    def hold(self, received: Received) -> bool:
        """Make later commands of its aggregate wait; tell whether another one is before it."""
        line = self.of(received)
        is_behind = line is not None and self._is_behind(received, line)
        if line:
            self._held.add(line)
        return is_behind

    def _is_behind(self, received: Received, line: UUID) -> bool:
        first, row = self._firsts.get(line), received.row
        return line in self._held or (first is not None and (not row or first.place < row.place))


class Attempt(NamedTuple):
    """An attempt to apply a command.

    `number` goes on counting after a replay; `MAX_ATTEMPTS` counts from `first`. `history` holds
    the times of the earlier attempts and of this one.
    """

    number: int
    first: int
    history: list[str]

    @property
    def tries(self) -> int:
        return self.number - self.first + 1


def is_its_attempt(received: Received, known: InboxEntry) -> bool:
    """Tell whether this message is the row for which the command waits, and not a copy."""
    if received.row is None or known.status != RETRYING:
        return False
    attempt = received.row.attempt or received.message.headers.get(ATTEMPT_HEADER)
    return attempt == known.attempt


def attempt_of(received: Received, known: InboxEntry | None) -> Attempt:
    """Return this attempt; its headers count only if the inbox knows it: senders can set them."""
    if known is None:
        return Attempt(1, 1, [now_text()])
    headers = received.message.headers
    first = headers.get(FIRST_HEADER)
    if not (isinstance(first, int) and first <= known.attempt):
        first = 1
    history = [*str(headers.get(HISTORY_HEADER) or "").split(), now_text()]
    # Only the first and the latest times, because the size of headers is limited.
    return Attempt(known.attempt, first, [*history[:3], *history[3:][-FEW:]])


def not_begun(received: Received, known: InboxEntry | None) -> Attempt:
    """Return the attempt for later, uncounted. It gets a new number, so that an old row goes."""
    if known is None:
        return Attempt(1, 1, [])
    number, first, history = attempt_of(received, known)
    return Attempt(number + 1, first + 1, history[:-1])


def has_crashed_too_often(received: Received, settings: Settings) -> bool:
    """Tell whether a waiting command must fail, without loading its aggregates again."""
    # Require two crashes: another command in the batch may have caused the first.
    return received.row is not None and received.deaths >= max(2, settings.max_attempts)


def pause_after(tries: int, settings: Settings) -> timedelta:
    delays = settings.retry_delays
    seconds = delays[min(tries, len(delays)) - 1]
    return timedelta(seconds=seconds * uniform(1, 1.25))  # noqa: S311


def ask(unit: UnitOfWork, received: Received, known: InboxEntry) -> None:
    """Have the sender of this copy of a waiting command told the outcome."""
    message = received.message
    asker = [None if message.may_be_retry else message.reply_to, message.correlation_id]
    row = unit.retries.ask(known.command_id, known.attempt, asker)
    if row is None:  # Old releases have deleted the row of what they published.
        command = message._replace(is_stored=True).stored(**{ATTEMPT_HEADER: known.attempt})
        unit.retries.add(command, unit.now(), known.command_id, known.attempt)
    elif row.sends and message.may_be_retry and message.headers[ATTEMPT_HEADER] == known.attempt:
        # For one release: a relay of the release before publishes what is due, and then makes its
        # row due later. This may be that message, so the row is due now.
        unit.retries.postpone(row.id, unit.now())


class Due:
    """The waiting commands of a component. One of its consumers takes them."""

    def __init__(self, component: Component, active: ActiveLock) -> None:
        self._component = component
        self._commands = DueCommands(component.database, component.settings.component_name)
        self._reader = Reader(component.codec, component.settings.max_message_bytes)
        self._active = active
        self._look_at = self._look_for_lines_at = self._busy_until = self._share_at = 0.0
        self._arrived = 0  # new commands since the last share
        self._has_begun = self._is_stopped = self._is_ours = False
        self._had_turn: Set[UUID] = frozenset()

    @property
    def next_look(self) -> float:
        """Seconds until the table is read again; 0 if some may be due now."""
        look_at = max(self._look_at, min(self._share_at, self._busy_until))
        return inf if self._is_stopped else max(0.0, look_at - monotonic())

    def news(self) -> None:
        """Look again at once: a batch has changed what waits."""
        self._look_at = 0.0

    def stop(self) -> None:
        self._is_stopped = True

    def take(self, most: int, arrived: int) -> list[Received]:
        """Read those that have been due for longest: few, if new commands have `arrived`.

        This and the methods below may raise a `PersistenceError`.
        """
        if not self._has_begun:
            self._commands.begin()
            self._has_begun = True
        if arrived:
            self._busy_until = monotonic() + QUIET
            self._arrived += arrived
        if self.next_look:
            return []
        self._is_ours = self._active.takes_waiting()
        if not self._is_ours:
            self._look_at = monotonic() + LOOK
            return []
        if monotonic() > self._look_for_lines_at:
            self._commands.go_on()
            self._look_for_lines_at = monotonic() + LINES_INTERVAL
        share, began = min(max(SHARE, self._arrived), (most + 1) // 2), monotonic()
        due = self._commands.first(share if began < self._busy_until else most)
        self._share_at, self._arrived = began + min(len(due), SHARE) / RATE, 0
        if not due:
            seconds = self._commands.seconds_to_next()
            self._look_at = monotonic() + min(LOOK, LOOK if seconds is None else max(0.0, seconds))
        # Where the command before has ended, the rest of the line goes along. Any other may have to
        # wait again, and the rest with it.
        lines = {row.line for row, _ in due if row.line and row.reason == TURN}
        others = [self._reader.read_row(*each) for each in due if each[0].aggregate not in lines]
        return sorted((self.turn_of(lines) if lines else []) + others, key=in_order)

    def before(self, batch: Batch) -> list[Received]:
        """Read commands whose date came before these were delivered, if not all were taken."""
        if monotonic() < self._look_at:  # none was due at the last look, or is by now
            return []
        ids = (self._component.aggregate_id(each.command) for each in batch if each.tag)
        lines = set(filter(None, ids))
        return self.turn_of(lines, by_date=True) if lines else []

    def turn_of(self, lines: Set[UUID], *, by_date: bool = False) -> list[Received]:
        """Read the commands of these lines that can be applied now, in their order.

        One with which a process has ended is the last, so that no other one is started with it.
        """
        if not by_date:
            self._had_turn = lines
        now, stopped = self._component.database.now(), set[UUID | None]()
        ready: list[Received] = []
        for row, command in self._commands.standing_in(lines, by_date=by_date):
            if row.aggregate not in stopped and row.is_ready(now) and not (row.starts and ready):
                ready.append(self._reader.read_row(row, command))
            if row.starts or not row.is_ready(now):
                stopped.add(row.aggregate)
            if ready and ready[0].deaths:
                break
        return ready

    def are_first(self, lines: Set[UUID]) -> bool:
        """Tell whether these lines have their turn before new commands of their aggregates.

        A long line has it with every second batch, so that other commands go on.
        """
        had_turn, self._had_turn = self._had_turn, frozenset()
        return self._is_ours and not self._is_stopped and not lines <= had_turn
