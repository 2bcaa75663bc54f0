"""Dead letters are sent again: one, or many in batches that wait for each other."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from persistence.engine.errors import Collision
from persistence.messages.dead_letters import DeadLetterView, fingerprint
from persistence.messages.inbox import InboxEntry
from persistence.messages.outbox import FAILED, ORIGIN_HEADER, RETRYING
from persistence.operations import replays
from persistence.operations.letters import origin
from persistence.unit_of_work import UnitOfWork
from worker.amqp import wire
from worker.component import Component
from worker.consumer.decoding import Decoded
from worker.consumer.older_releases import has_digest
from worker.consumer.wait_lists import wait_list_key
from worker.operations.letters import corrected, read_letter
from worker.relay.unsendable import put_back
from worker.runtime.exceptions import NotReplayable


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
