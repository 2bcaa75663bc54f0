"""Decides how each command ends, and records it."""

from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from domain import messages as ours
from domain.exceptions import DomainError, VersionConflict
from domain.messages import CancelCommand, SendSnapshot
from persistence.aggregates.load_errors import AggregateLoadError
from persistence.engine.errors import PersistenceError
from persistence.messages import outbox
from persistence.messages.inbox import InboxEntry
from persistence.messages.outbox import Ending
from persistence.messages.retries import ATTEMPT, DATE, LOCK, NEVER, TURN, in_microseconds
from persistence.operations import replays
from persistence.unit_of_work import UnitOfWork
from schemas.message import Undecodable
from worker.amqp import wire
from worker.amqp.wire import Message, printable
from worker.component import Component, Handlers
from worker.consumer import outcomes, waiting
from worker.consumer.reading import CRASH, Reader, Received, date_of, expected_version
from worker.consumer.waiting import Attempt, Lines
from worker.runtime.showing import harmless
from worker.settings import NOT_ALLOWED

LONG = 10.0  # seconds for which no other consumer's batch holds the same lock
LOCK_PAUSE = 2.0  # seconds until a command that waits for a lock is tried again


class Settlement:
    """Settles the commands of one unit of work, one after the other."""

    def __init__(
        self, unit: UnitOfWork, handlers: Handlers, component: Component, lines: Lines | None = None
    ) -> None:
        self._unit = unit
        self._lines = lines or Lines(component, set())
        self._handlers = handlers
        self._component = component
        self._settings = component.settings
        self._outcomes = outcomes.Outcomes(component, unit.outbox)
        self._reader = Reader(component.codec, self._settings.max_message_bytes)
        self._hanging = component.activity.hanging
        self.failures = outcomes.Failures(component)
        self.meets_long_lock = False

    def settle(self, received: Received) -> Ending:
        """Apply the command, unless there is a reason not to."""
        if ending := self._settle_untried(received):
            return ending
        if isinstance(received.fault, Undecodable):  # raising it would make a reference cycle
            return self.fail(outcomes.letter_of_fault(received, received.fault), received)
        try:
            if received.fault:
                raise received.fault
            return self._apply(received)
        except Undecodable as fault:  # an invalid date, or a user who may not cancel
            return self.fail(outcomes.letter_of_fault(received, fault), received)
        except DomainError as rejection:
            return self._reject(received, rejection)
        except PersistenceError:
            raise  # The batch failed, not this command.
        except Exception as error:  # a bug in a command handler can be anything
            return self._attempt_failed(received, error)

    def _reject(self, received: Received, rejection: DomainError) -> Ending:
        assert received.command_id is not None
        try:
            version = self._handlers.version(received.command)
        except AggregateLoadError as error:  # The handler has rejected without loading it.
            return self._attempt_failed(received, error)
        event = ours.CommandRejected(
            command_id=received.command_id,
            command_type=received.message.type or "",
            code=rejection.code,
            reason=printable(rejection),
        )
        outcome = self._outcomes.of_ending(event, received.message, version)
        return self._announce(received, outbox.REJECTED, outcome)

    def count_failure(self, received: Received, error: Exception) -> Ending:
        """Count a failed attempt, if the command is still to be applied."""
        with suppress(Undecodable):  # an invalid date
            has_date = not received.row and date_of(received.message.headers, self._unit.now)
            if received.command and not has_date:
                return self._settle_untried(received) or self._attempt_failed(received, error)
        return self.settle(received)  # no handler has run, or runs now

    def give_up(self, received: Received) -> Ending:
        """Fail a command that killed its consumers or has expired, unless this is a repeat."""
        if ending := self._settle_untried(received):
            return ending
        kind = CRASH
        reason = "Every worker that took this command died, up to the queue's delivery limit."
        match received.message.headers.get("x-death"):
            # The broker puts the latest entry first. Senders and other queues can add entries.
            case [{"queue": self._settings.command_queue, "reason": "expired"}, *_]:
                kind, reason = "expired", "It waited longer than its sender allowed."
        self.failures.add("command given up", received, 1, reason)
        return self.fail(outcomes.letter(received, kind, reason), received)

    def _settle_untried(self, received: Received) -> Ending | None:
        """Settle events, repeated commands, and commands that their sender may not send."""
        if received.is_event:
            return outbox.IGNORED
        known, row = self._unit.inbox.get(received.command_id), received.row
        is_awaited = known is not None and waiting.is_its_attempt(received, known)
        if row and not (is_awaited and row.command_id):  # of an older release: retries.QUESTION
            self._unit.retries.remove([row.id])
        message = received.message
        was_allowed = known and (message.is_stored or message.may_be_retry)
        why = self._component.why_not_allowed(message.type or "", message.user_id)
        if why and not was_allowed:  # only what a sender publishes is checked
            return self.fail(outcomes.letter(received, NOT_ALLOWED, why), received)
        return self._repeated(received, known) if known and not is_awaited else None

    def _repeated(self, received: Received, known: InboxEntry) -> Ending:
        """Answer a command that the inbox knows already, without applying it."""
        fault = received.fault if isinstance(received.fault, Undecodable) else None
        if not received.has_digest(known.digest) or (fault and known.status != outbox.FAILED):
            reason = "Another command had this command_id before."
            fault = fault or Undecodable("command-id-reused", reason)
            return self.fail(outcomes.letter_of_fault(received, fault), received)
        if known.status == outbox.RETRYING:
            waiting.ask(self._unit, received, known)
        elif received.message.may_be_retry:
            pass  # no sender waits for an answer
        elif received.message.reply_to and (outcome := self._unit.inbox.outcome(known)):
            self._outcomes.reply(received, outcome)
        return outbox.DUPLICATE

    def _apply(self, received: Received) -> Ending:
        command, known = received.command, self._unit.inbox.get(received.command_id)
        assert command is not None
        expected = expected_version(received.message.headers)
        if known is None and (date := date_of(received.message.headers, self._unit.now)):
            options = {"joins": self._lines.of(received), "place": in_microseconds(date)}
            return self._wait(received, Attempt(1, 1, []), date, reason=DATE, **options)
        if self._lines.must_wait(received):
            return self._wait_in_line(received)
        if isinstance(command, CancelCommand):
            self.cancel(command.cancels, received.message)
            event = ours.CommandCancelled(command_id=command.command_id, cancelled=command.cancels)
            answer = self._outcomes.of_ending(event, received.message)
            return self._announce(received, outbox.APPLIED, answer)
        if isinstance(command, SendSnapshot):
            return self._begin_snapshot(received, command)
        if waiting.has_crashed_too_often(received, self._settings):
            return self._fail_after_crashes(received, known.attempt if known else 1)
        if expected is not None and (present := self._handlers.version(command)) != expected:
            raise VersionConflict(f"The version is {present}, not {expected}.")
        with self._unit.command():
            outcome = self._handlers.handle(command)[0]
            version = self._handlers.version(command)
            changes = self._unit.saved_events()
            shapes = [self._outcomes.of_change(change, received.message) for change in changes]
            of_outcome = shapes[[change.event for change in changes].index(outcome)]
        for message in of_outcome:
            message.headers[wire.NEW_HEADER] = version
        first = of_outcome[0]  # a reply is sent once, in the oldest version, which all can read
        for change, messages in zip(changes, shapes, strict=True):
            for message in messages:
                self._unit.outbox.add(message, aggregate_id=change.aggregate_id)
        self._outcomes.reply(received, first)
        return self._record(received, outbox.APPLIED, outcome=first)

    def _fail_after_crashes(self, received: Received, attempt: int) -> Ending:
        reason = f"Every process that applied this command ended; there were {received.deaths}."
        self.failures.add("command given up", received, attempt, reason)
        owner = self._component.owner(received.command)
        assert owner is not None
        aggregate_id = self._component.aggregate_id(received.command)
        cause = (
            f"The cause is its handler, or loading aggregate {aggregate_id}"
            f" from {owner.mapping.table.name}."
        )
        return self.fail(outcomes.letter(received, CRASH, f"{reason} {cause}"), received, reason)

    def _begin_snapshot(self, received: Received, command: SendSnapshot) -> Ending:
        """Have the relay send the state of aggregates to the queue that asks for it."""
        message, kinds = received.message, self._component.kinds_in_snapshots(command.aggregates)
        if not message.reply_to or self._outcomes.is_ours(message.reply_to):
            raise Undecodable("invalid", "reply_to: Name your queue, which gets the snapshot.")
        event = ours.SnapshotBegun(command_id=command.command_id, aggregates=kinds)
        answer = self._outcomes.of_ending(event, message)
        request = replays.Request(message.reply_to, answer.correlation_id, answer.headers)
        unit, user = self._unit, message.user_id or "unknown"
        row = request.row(self._settings.component_name, user, event.command_id, kinds)
        replays.begin(unit.session, unit.now(), row)
        return self._announce(received, outbox.APPLIED, answer)

    def cancel(self, command_id: UUID, request: Message | None = None) -> None:
        """Fail a waiting command; raise a `DomainError` if it does not wait.

        Raises `Undecodable` if the user who sent the `request` may not send such a command.
        """
        received, dead = outcomes.find_waiting(self._unit, command_id, self._reader)
        if request and (why := self._why_not_cancelled(received, request.user_id)):
            raise Undecodable(NOT_ALLOWED, why)
        self.fail(dead, received, "It was cancelled before it was applied.")

    def _why_not_cancelled(self, received: Received, user: str | None) -> str | None:
        """Return why this user may not cancel the command; None if they may send it.

        Another user's `CancelCommand` needs the right to send what it cancels, or everything.
        """
        message, command, types = received.message, received.command, {received.message.type or ""}
        if isinstance(command, CancelCommand) and (user is None or user != message.user_id):
            types = {*self._component.ruled} - {SendSnapshot.__name__}
            with suppress(DomainError):
                target, _ = outcomes.find_waiting(self._unit, command.cancels, self._reader)
                if not isinstance(target.command, CancelCommand):
                    types = {target.message.type or ""}
        reasons = (self._component.why_not_allowed(type, user) for type in sorted(types))
        return next(filter(None, reasons), None)

    def _wait_in_line(self, received: Received) -> Ending:
        """Have the command wait for a lock, or behind others of its aggregate."""
        now, row = self._unit.now(), received.row
        reason, due_at = LOCK, now + timedelta(seconds=LOCK_PAUSE)
        if self._lines.hold(received):
            reason, due_at = TURN, NEVER
        elif received.maybe_poison:
            reason, due_at = ATTEMPT, now
        if row and row.line:
            self._unit.retries.postpone(row.id, due_at, reason)
            since = in_microseconds(now) - row.place
            self.meets_long_lock |= reason == row.reason == LOCK and since > LONG * 1_000_000
            return outbox.RETRYING
        known = self._unit.inbox.get(received.command_id)
        error, attempt = self._lines.why_all_wait, waiting.not_begun(received, known)
        if reason == LOCK:  # one log line is enough for the whole line
            why = error or "another transaction has its aggregate"
            self.failures.add("a command waits for a lock", received, attempt.number, why)
        # One whose handler has hung is applied alone, as one with which a process has ended.
        starts = int(received.maybe_poison and received.command_id in self._hanging)
        options = {"reason": reason, "error": error, "starts": starts}
        return self._wait(received, attempt, due_at, line=self._lines.of(received), **options)

    def _attempt_failed(self, received: Received, error: Exception) -> Ending:
        """Try the command again later, or give it up after `MAX_ATTEMPTS`."""
        attempt = waiting.attempt_of(received, self._unit.inbox.get(received.command_id))
        reason, kind = outcomes.reason_of(error), type(error).__name__
        if isinstance(error, AggregateLoadError):
            kind = f"{kind}: {error.failure.place} of {error.failure.aggregate_id}"
        self.failures.add_traceback(received, error)
        if attempt.tries >= self._settings.max_attempts:
            history = attempt.history
            last = outcomes.letter(received, "failed", reason, attempts=history, error=error)
            self.failures.add("attempt failed, command given up", received, attempt.number, kind)
            return self.fail(last, received, f"It could not be applied; attempts: {attempt.tries}.")
        due_at = self._unit.now() + waiting.pause_after(attempt.tries, self._settings)
        next_at = due_at.isoformat()
        self.failures.add("attempt failed", received, attempt.number, kind, next_at=next_at)
        options: dict[str, Any] = {"error": printable(harmless(reason))}
        line = self._lines.of(received)
        if self._settings.ordered_retries and line is not None:
            self._lines.hold(received)  # the next attempt gets the same place in it
            options["line"] = line
        return self._wait(received, attempt._replace(number=attempt.number + 1), due_at, **options)

    def _wait(
        self, received: Received, attempt: Attempt, due_at: datetime, **options: Any
    ) -> Ending:
        """Store the attempt, to be made at `due_at`. `options`: arguments of `Retries.add`."""
        headers = {
            wire.ATTEMPT_HEADER: attempt.number,
            wire.FIRST_HEADER: attempt.first,
            wire.HISTORY_HEADER: " ".join(attempt.history),
        }
        command = received.message.stored(**headers)
        ending = self._record(received, outbox.RETRYING, attempt=attempt.number)
        if row := received.row:
            options = {"place": None if row.joins else row.place, "askers": row.askers, **options}
        self._unit.retries.add(command, due_at, received.command_id, attempt.number, **options)
        return ending

    def fail(
        self, dead: outbox.DeadLetter, received: Received, reason: str | None = None
    ) -> Ending:
        """Fail a command; `reason` is published if that of the dead letter must stay internal.

        Only `reply_to` hears of it if the message has no `command_id`, or one that another command
        has or may use.
        """
        self._unit.dead_letters.add(dead)
        failure = ours.CommandFailed(
            command_id=received.command_id,
            command_type=received.message.type or "",
            code=dead.kind,
            reason=reason or dead.reason,
        )
        outcome = self._outcomes.of_ending(failure, received.message)
        known = self._unit.inbox.get(received.command_id)
        is_its_own = waiting.is_its_attempt(received, known) if known else dead.kind != NOT_ALLOWED
        if received.command_id and is_its_own:
            return self._announce(received, outbox.FAILED, outcome)
        self._outcomes.reply(received, outcome)
        return outbox.DEAD

    def _announce(
        self, received: Received, status: outbox.Status, outcome: outbox.OutgoingMessage
    ) -> Ending:
        self._unit.outbox.add(outcome)
        self._outcomes.reply(received, outcome)
        return self._record(received, status, outcome=outcome)

    def _record(
        self,
        received: Received,
        status: outbox.Status,
        *,
        attempt: int | None = None,
        outcome: outbox.OutgoingMessage | None = None,
    ) -> Ending:
        command_id = received.command_id
        assert command_id is not None
        known = self._unit.inbox.get(command_id)
        attempt = attempt or (known.attempt if known else 1)
        if known and known.status == outbox.RETRYING:
            self._unit.retries.settled(command_id)
        digest = known.digest if known and received.row else received.digest
        whose = None if status == outbox.APPLIED else self._lines.of(received)
        self._unit.inbox.record(InboxEntry(command_id, digest, status, attempt, outcome, whose))
        return status
