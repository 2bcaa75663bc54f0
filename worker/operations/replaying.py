"""Dead letters are sent again: one, or many in batches that wait for each other."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import chain, repeat
from time import monotonic, sleep
from typing import Any
from uuid import UUID

from persistence.engine.errors import Collision, PersistenceError
from persistence.messages.dead_letters import DeadLetterView, fingerprint
from persistence.messages.inbox import InboxEntry
from persistence.messages.outbox import FAILED, ORIGIN_HEADER, RETRYING
from persistence.operations import replays
from persistence.operations.groups import Selection
from persistence.operations.letters import DeadLetterViews, origin
from persistence.unit_of_work import UnitOfWork
from worker.amqp import wire
from worker.component import Component
from worker.consumer.decoding import Decoded
from worker.consumer.older_releases import has_digest
from worker.consumer.wait_lists import wait_list_key
from worker.operations.letters import corrected, owner_of, read_letter
from worker.relay.unsendable import put_back
from worker.runtime.exceptions import NotReplayable, Stopped

SIZES = 1, 2, 5, 20, 50, 200, 500  # of the batches; the last again and again
FIRST_LOOK, LAST_LOOK = 0.01, 0.25  # seconds between looks for what came of a batch
TOUCH = 20.0  # seconds after which the operation's row hears that somebody is there
LOOK_AHEAD = 1000  # letters that are looked at for a batch of as many aggregates

Owners = Callable[[Sequence[int]], Mapping[int, Hashable]]
# Hears of each change, and now and then; `quiet`: seconds since the last one. May raise `Stopped`.
Watch = Callable[[replays.Operation, float], None]


class Replaying:
    """One operation: these letters and no others, whatever comes in meanwhile."""

    def __init__(
        self, component: Component, ids: Sequence[int], watch: Watch, *, rate: float | None = None
    ) -> None:
        """`ids` in the order in which they are to be sent; `rate`: how many a second at most."""
        self._component = component
        self._scope = component.database, component.settings.component_name
        self._letters = DeadLetterViews(*self._scope)
        self._operations = replays.Operations(*self._scope)
        self._ids = ids
        self._watch = watch
        self._rate = rate
        self._causes: set[str] = set()  # of letters that were sent, or failed again
        self.left: dict[int, str] = {}  # letters that could not be sent, and why
        self._id = 0

    def run(self, actor: str, selection: dict[str, Any]) -> replays.Operation:
        self.begin(actor, selection)
        return self.finish()

    def begin(self, actor: str, selection: dict[str, Any]) -> int:
        """Return the number of the operation. `selection`: what was chosen, to be told later."""
        self._id = self._operations.begin(actor, selection, len(self._ids))
        return self._id

    def finish(self) -> replays.Operation:
        """Replay to the end, to the same failure, Ctrl-C or `Stopped`. What was sent stays sent."""
        try:
            state, reason = replays.DONE, None
            if cause := self._send_batches():
                newest = self._letters.newest(Selection(group=cause), 1)
                example = "".join(f": {letter.reason}" for letter in newest)
                state = replays.STOPPED
                reason = f"The same failure came again, that of group {cause}{example}"
        except (KeyboardInterrupt, Stopped):
            state, reason = replays.CANCELLED, replays.NO_MORE
        except PersistenceError as error:
            with suppress(PersistenceError):  # the first one says more; the row shows its age
                self._operations.end(self._id, replays.BROKEN_OFF, str(error), len(self.left))
            raise
        self._operations.end(self._id, state, reason, len(self.left))
        return self._operations.find(self._id)

    def _send_batches(self) -> str | None:
        """Return the fingerprint of the failure that came again, None at the end."""
        started, count = monotonic(), 0
        most = max(1, int(self._rate)) if self._rate else SIZES[-1]
        sizes = (min(size, most) for size in chain(SIZES, repeat(SIZES[-1])))
        # Each is tried once: it has had its attempts, and whoever waits shall know soon.
        made = self._component.settings.max_attempts - 1
        sending = Sending(self._component, self._id, made, left=self.left)
        for ids in batches(self._ids, self._owners, sizes):
            if self._rate:
                sleep(max(0, started + count / self._rate - monotonic()))
            count += len(ids)
            for batch in self._letters.batches(ids):
                self._causes |= {command.fingerprint for command in sending.send(batch)}
            self._operations.note(self._id, skipped=len(self.left))
            if cause := self._repeated():
                return cause
        return None

    def _owners(self, ids: Sequence[int]) -> Mapping[int, Hashable]:
        return {letter.id: owner_of(self._component, letter) for letter in self._letters.these(ids)}

    def _repeated(self) -> str | None:
        """Wait until a batch has ended; return the fingerprint of a failure that came again."""
        repeated, pause = None, FIRST_LOOK
        changed = touched = monotonic()
        while True:
            operation = self._operations.find(self._id)
            self._watch(operation, monotonic() - changed)
            if not operation.waiting:
                return repeated
            if ended := replays.settle(*self._scope, self._id):
                for failure in filter(None, (row.failure for row in ended if row.status == FAILED)):
                    repeated = failure if failure in self._causes else repeated
                    self._causes.add(failure)
                changed, pause = monotonic(), FIRST_LOOK
                continue
            sleep(pause)
            pause = min(pause * 1.5, LAST_LOOK)
            if monotonic() - touched > TOUCH:
                self._operations.note(self._id)
                touched = monotonic()


def replay_one(
    component: Component, letter_id: int, actor: str, body: bytes | None = None
) -> UUID | None:
    """Send one letter again, and wait for nothing; the operation tells later what came of it.

    An event or a reply goes back to the outbox, behind what is there. `body`: a corrected one,
    which goes as a new command; the old one has failed, and that stands. Return the command's id.
    Raises `NotReplayable` where that could not succeed; the letter stays then.
    """
    operations = replays.Operations(component.database, component.settings.component_name)
    selection = {"ids": [letter_id]} | ({"corrected": True} if body is not None else {})
    sending = Sending(component, operations.begin(actor, selection, asked=1), body=body)
    commands = sending.send([letter_id])
    why = sending.left.get(letter_id)
    operations.end(sending.operation_id, replays.DONE, why, skipped=len(sending.left))
    if why is not None:
        raise NotReplayable(why)
    return commands[0].command_id if commands else None


def batches(ids: Sequence[int], owners: Owners, sizes: Iterable[int]) -> Iterator[list[int]]:
    """Give the ids in their order, in batches in which no aggregate comes twice.

    A batch is waited for before the next is sent, so that what was first is applied first,
    whichever consumers take it. `owners` tells of some letters whose they are.
    """
    left, seen = deque(ids), deque[tuple[int, Hashable]]()
    for size in sizes:
        taken: dict[Hashable, int] = {}
        behind: list[tuple[int, Hashable]] = []
        while len(taken) < size and len(behind) < LOOK_AHEAD and (seen or left):
            if not seen:
                more = [left.popleft() for _ in range(min(size, len(left)))]
                owner_by_id = owners(more)
                seen.extend((each, owner_by_id.get(each, each)) for each in more)
            letter_id, owner = seen.popleft()
            if owner in taken:
                behind.append((letter_id, owner))
            else:
                taken[owner] = letter_id
        if not taken:
            return
        seen.extendleft(reversed(behind))
        yield list(taken.values())


@dataclass(frozen=True)
class Sending:
    """Sends letters. `made`: how many attempts count as made; `body`: a corrected one.

    `left`: the letters that could not be sent, and why.
    """

    component: Component
    operation_id: int
    made: int = 0
    body: bytes | None = None
    left: dict[int, str] = field(default_factory=dict)

    def send(self, letter_ids: Sequence[int]) -> list[replays.Replayed]:
        """Send letters together, or singly after a collision; return those that are commands."""
        try:
            return self._transaction(letter_ids)
        except Collision:
            if len(letter_ids) == 1:
                return self._transaction(letter_ids)  # which reads what that one has left
            return [command for letter_id in letter_ids for command in self.send([letter_id])]

    def _transaction(self, letter_ids: Sequence[int]) -> list[replays.Replayed]:
        read: dict[int, tuple[DeadLetterView, Decoded | None]] = {}
        sent: dict[int, replays.Replayed | None] = {}
        left: dict[int, str] = {}
        with self.component.unit_of_work() as unit:
            letters = unit.dead_letters.lock(letter_ids)
            for letter_id in letter_ids:
                try:
                    if not (letter := letters.get(letter_id)):
                        raise NotReplayable(f"There is no dead letter {letter_id}.")
                    if self.body is None:
                        read[letter_id] = letter, read_letter(self.component, letter)
                    else:
                        read[letter_id] = corrected(self.component, letter, self.body)
                except NotReplayable as error:
                    left[letter_id] = str(error)
            unit.inbox.read([r.command_id for _, r in read.values() if r and r.command_id])
            for letter_id, (letter, received) in read.items():
                try:
                    sent[letter_id] = self._send(unit, letter, received)
                except NotReplayable as error:
                    left[letter_id] = str(error)
            if sent:
                unit.dead_letters.remove(sent)
                replays.keep_sent(unit.session, self.operation_id, sent.values())
                unit.commit()
        self.left.update(left)
        return [command for command in sent.values() if command]

    def _send(
        self, unit: UnitOfWork, letter: DeadLetterView, received: Decoded | None
    ) -> replays.Replayed | None:
        """Let a command wait as one that is due; put an event or a reply into the outbox."""
        if received is None:
            put_back(unit, letter.type or "", letter.body, letter.properties)
            return None
        # The number of the attempt goes on from the last one. If it began again at 1, an old copy
        # of the command that is still in a queue would pass for the new attempt.
        entry = _opened(unit, received)
        marks = {
            wire.ATTEMPT_HEADER: entry.attempt,
            wire.FIRST_HEADER: entry.attempt - self.made,  # from which MAX_ATTEMPTS counts
            wire.HISTORY_HEADER: "",
            ORIGIN_HEADER: origin(letter),
        }
        unit.inbox.record(entry)
        command = received.message.stored(**marks)
        key = wait_list_key(self.component, received)  # It joins its aggregate's wait list now.
        unit.retries.add(command, unit.now(), entry.command_id, entry.attempt, joins=key)
        # An older release has written no fingerprint.
        cause = letter.kind, letter.type, letter.reason, letter.traceback
        return replays.Replayed(entry.command_id, letter.fingerprint or fingerprint(*cause))


def _opened(unit: UnitOfWork, received: Decoded) -> InboxEntry:
    """Return the inbox entry of a command that waits for its next attempt."""
    assert received.command_id is not None  # where there is none, the fault said so
    entry = unit.inbox.get(received.command_id)
    if entry is None:  # forgotten by now
        return InboxEntry(received.command_id, received.digest, RETRYING, 1, None)
    if entry.status != FAILED:
        raise NotReplayable(f"The command {entry.command_id} is {entry.status}; that stands.")
    if not has_digest(received, entry.digest):
        raise NotReplayable(
            f"Another content came first as the command {entry.command_id};"
            " this one must be sent under a command_id of its own."
        )
    return InboxEntry(entry.command_id, entry.digest, RETRYING, entry.attempt + 1, None)
