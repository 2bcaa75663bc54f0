"""Turn dead letters back into waiting commands or outbox messages, in one transaction."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from uuid import UUID

from persistence.batches.batch import Batch
from persistence.dead_letters.reader import replay_origin_header_for
from persistence.dead_letters.store import DeadLetterView
from persistence.engine.errors import ConcurrentWrite
from persistence.fingerprint import hash_dead_letter_cause
from persistence.inbox.results import FAILED, RETRYING
from persistence.inbox.store import InboxEntry
from persistence.operations.replays import (
    Replayed,
    ReplayedCommand,
    ReplayedMessage,
    record_replayed_messages,
)
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import CommandAttempt, LastAttempt, NewWaitingCommand, Reason
from worker.component import Component
from worker.operations.aggregate_lookup import kept_aggregate_key
from worker.operations.correcting import with_corrected_body
from worker.operations.decoding import decode_for_replay
from worker.operations.foreign_events import stored_foreign_event, why_event_needs_no_replay
from worker.operations.replay_dates import future_date
from worker.operations.tasks import is_task_letter
from worker.processing.decoding import DecodedMessage
from worker.processing.older_releases import message_matches_stored_digest
from worker.processing.recorder import Recorder, last_error_of
from worker.processing.wait_lists import wait_list_key
from worker.relay.unsendable import return_to_outbox
from worker.runtime.exceptions import NotReplayable


@dataclass(frozen=True)
class DeadLetterResender:
    """Send dead letters again for one replay, and delete those that were sent.

    Attributes:
        component: The component that owns the dead letters.
        operation_id: The id of the replay.
        follows_messages: Whether to count the results of events, replies and publications.
        used_attempts: How many of its `MAX_ATTEMPTS` each command counts as having used.
        corrected_body: A body that replaces the stored one.
        skip_reasons: Collects why dead letters could not be sent, by their id.
        is_last_task_attempt: Whether a task gets one attempt. Otherwise `retry_for` begins anew.
        drop_reasons: Collects why dead letters of events were deleted without a command, by id.
        dates: Collects the future dates for which sent commands wait, by the id of the dead letter.
        outgoing_ids: Collects the ids of the dead letters that have returned to the outbox.
    """

    component: Component
    operation_id: int
    follows_messages: bool = True
    used_attempts: int = 0
    corrected_body: bytes | None = None
    skip_reasons: dict[int, str] = field(default_factory=dict)
    is_last_task_attempt: bool = False
    drop_reasons: dict[int, str] = field(default_factory=dict)
    dates: dict[int, datetime] = field(default_factory=dict)
    outgoing_ids: set[int] = field(default_factory=set)

    def send(self, letter_ids: Sequence[int]) -> list[Replayed]:
        """Resend dead letters, singly after a conflict. Return the sent commands and messages."""
        try:
            return self._send_in_one_transaction(letter_ids)
        except ConcurrentWrite:
            if len(letter_ids) == 1:
                # The second try sees the changes of the transaction that it collided with.
                return self._send_in_one_transaction(letter_ids)
            return [each for letter_id in letter_ids for each in self.send([letter_id])]

    def _send_in_one_transaction(self, letter_ids: Sequence[int]) -> list[Replayed]:
        prepared: dict[int, tuple[DeadLetterView, DecodedMessage | None]] = {}
        sent: dict[int, Replayed | None] = {}
        skip_reasons: dict[int, str] = {}
        drop_reasons: dict[int, str] = {}
        dates: dict[int, datetime] = {}
        with self.component.open_batch() as batch:
            letters = batch.dead_letters.lock(letter_ids, self.component.settings.max_body_bytes)
            for letter_id in letter_ids:
                if letter_id not in letters:
                    skip_reasons[letter_id] = f"There is no dead letter {letter_id}."
                    continue
                try:
                    prepared[letter_id] = self._correct_and_decode(letters[letter_id])
                except NotReplayable as error:
                    skip_reasons[letter_id] = str(error)
            commands = [decoded for _, decoded in prepared.values() if decoded]
            batch.inbox.read([command.command_id for command in commands if command.command_id])
            keys = {
                letter.id: self._wait_list_of(letter, item) for letter, item in prepared.values()
            }
            now = batch.now()
            heads = batch.list_heads(set(filter(None, keys.values())), (), now)
            for letter_id, (letter, decoded) in prepared.items():
                key = keys[letter.id]
                due_at = heads[key].last_date if key in heads else now
                try:
                    if drop_reason := _why_letter_is_dropped(batch, letter, decoded):
                        drop_reasons[letter_id] = drop_reason
                        sent[letter_id] = None
                        continue
                    if decoded is None:
                        sent[letter_id] = self._store_in_outbox(batch, letter)
                        continue
                    date = future_date(self.component, letter, decoded)
                    sent[letter_id] = self._store_as_waiting(
                        batch, letter, decoded, key, due_at, date
                    )
                    if date:
                        dates[letter_id] = date
                except NotReplayable as error:
                    skip_reasons[letter_id] = str(error)
            if sent:
                batch.dead_letters.delete_by_ids(sent)
                # A replay would otherwise wait until these dates for the results.
                awaited = [None if each in dates else command for each, command in sent.items()]
                record_replayed_messages(batch.session, self.operation_id, awaited)
                batch.commit()
        self.skip_reasons.update(skip_reasons)
        self.drop_reasons.update(drop_reasons)
        self.dates.update(dates)
        self.outgoing_ids.update(each for each in sent if prepared[each][1] is None)
        return [command for command in sent.values() if command]

    def _correct_and_decode(
        self, letter: DeadLetterView
    ) -> tuple[DeadLetterView, DecodedMessage | None]:
        """Apply the corrected body, if any, to a dead letter. Return it and its decoded command."""
        if self.corrected_body is None:
            return letter, decode_for_replay(self.component, letter)
        return with_corrected_body(self.component, letter, self.corrected_body)

    def _wait_list_of(self, letter: DeadLetterView, decoded: DecodedMessage | None) -> UUID | None:
        if decoded is None:
            return None
        return kept_aggregate_key(letter) or wait_list_key(self.component, decoded)

    def _store_in_outbox(self, batch: Batch, letter: DeadLetterView) -> ReplayedMessage | None:
        place = return_to_outbox(self.component, batch, letter)
        if not self.follows_messages:
            return None
        first_failed_at = letter.attempts[0] if letter.attempts else letter.died_at.isoformat()
        return ReplayedMessage(place, _cause_of(letter), first_failed_at)

    def _store_as_waiting(
        self,
        batch: Batch,
        letter: DeadLetterView,
        decoded: DecodedMessage,
        wait_list: UUID | None,
        due_at: datetime,
        date: datetime | None,
    ) -> ReplayedCommand:
        """Store a command for its date or in its wait list."""
        # The attempt numbers continue. If they began again at 1, an old copy of the command that
        # is still in a queue would be mistaken for the new attempt.
        entry = _inbox_entry_for_next_attempt(batch, letter, decoded)
        subject = Recorder(batch, self.component).subject_of(decoded)
        type_ = decoded.message.type or ""
        event_digest = decoded.event.digest if decoded.event else None
        batch.inbox.record(entry._replace(type=type_, subject=subject, event_digest=event_digest))
        # The task of a foreign event goes to the consumer, which gives it an id of its own.
        is_task = is_task_letter(self.component, letter)
        first_counted = entry.attempt if is_task or date else entry.attempt - self.used_attempts
        headers = encode_headers(
            attempt=CommandAttempt(entry.attempt, first_counted, history=[]),
            replay_order=replay_origin_header_for(letter),
            earlier_error=last_error_of(letter),
        )
        if is_task:
            # Always set, because the dead letter may have this header from an earlier replay.
            last = LastAttempt.YES if self.is_last_task_attempt else LastAttempt.NO
            headers |= encode_headers(last_attempt=last)
        message = decoded.message.to_stored_command(**headers)
        new = NewWaitingCommand(message, entry.command_id, entry.attempt)
        if is_task:
            batch.waiting.schedule_task(new, due_at)
        elif date:
            batch.waiting.schedule(new, wait_list, date)
        else:
            batch.waiting.append_at(new, wait_list, due_at, Reason.ATTEMPT)
        return ReplayedCommand(entry.command_id, _cause_of(letter))


def _cause_of(letter: DeadLetterView) -> str:
    """Return the id of a dead letter's cause, which an old one lacks."""
    return letter.fingerprint or hash_dead_letter_cause(
        letter.kind, letter.type, letter.reason, letter.traceback
    )


def _why_letter_is_dropped(
    batch: Batch, letter: DeadLetterView, decoded: DecodedMessage | None
) -> str | None:
    """Return why a dead letter is deleted without sending anything. Only foreign events are."""
    if decoded is None or stored_foreign_event(letter) is None:
        return None
    return why_event_needs_no_replay(letter, decoded, batch.inbox.get(decoded.command_id))


def _inbox_entry_for_next_attempt(
    batch: Batch, letter: DeadLetterView, decoded: DecodedMessage
) -> InboxEntry:
    """Build the inbox entry that reopens a failed command.

    Raises:
        NotReplayable: The command is not in the state `failed`, or its id has another content.
    """
    assert decoded.command_id is not None  # A command without an id would not have been decoded.
    entry = batch.inbox.get(decoded.command_id)
    if entry is None:  # Retention has deleted the entry.
        return InboxEntry(decoded.command_id, decoded.digest, RETRYING, 1, None)
    if entry.status != FAILED:
        raise NotReplayable(
            f"The command {entry.command_id} is {entry.status}; only a failed one can be replayed."
        )
    if stored_foreign_event(letter) is not None:  # The entry has the digest of the event.
        return InboxEntry(entry.command_id, decoded.digest, RETRYING, entry.attempt + 1, None)
    if not message_matches_stored_digest(decoded, entry.digest):
        raise NotReplayable(
            f"Another content came first as the command {entry.command_id};"
            " this one must be sent under a command_id of its own."
        )
    return InboxEntry(entry.command_id, entry.digest, RETRYING, entry.attempt + 1, None)
