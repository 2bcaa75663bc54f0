"""Replay dead letters: a single one at once, or many in growing batches."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from itertools import chain, repeat
from time import monotonic, sleep
from typing import Any, NamedTuple
from uuid import UUID

from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.engine.errors import PersistenceError
from persistence.inbox.results import FAILED
from persistence.operations import states
from persistence.operations.replays import (
    Operation,
    OperationStore,
    ReplayedCommand,
    read_awaited,
    replayed_task_types,
    tally_finished_replayed_commands,
)
from worker.component import Component
from worker.operations.aggregate_lookup import aggregate_key_of_dead_letter
from worker.operations.replay_dates import describe_dated_commands
from worker.operations.replay_obstacles import (
    can_follow_messages,
    describe_blocked_exchanges,
    why_relay_cannot_work,
)
from worker.operations.resending import DeadLetterResender
from worker.operations.tasks import why_tasks_cannot_run
from worker.runtime.exceptions import NotReplayable, StopRequested
from worker.runtime.units import format_count_with_noun

REPLAY_BATCH_SIZES = (1, 2, 5, 20, 50, 200, 500)  # the last size is used for all further batches
# The interval at which a replay polls for the results of a batch grows between these limits.
MIN_REPLAY_RESULT_POLL_SECONDS = 0.01
MAX_REPLAY_RESULT_POLL_SECONDS = 0.25
REPLAY_ROW_KEEPALIVE_SECONDS = 20.0  # a waiting replay updates its row, or it would seem abandoned
# A replay without progress checks its tasks at this interval. A restart takes less time.
TASK_PROCESS_CHECK_SECONDS = 5.0

# Called with a replay's progress and the seconds since its last change. May raise `StopRequested`.
ReplayProgressCallback = Callable[[Operation, float], None]

# A batch is closed after this many dead letters were postponed because their aggregate is in it.
MAX_POSTPONED_PER_BATCH = 1000

# Returns, for the ids of some dead letters, a key that identifies the aggregate of each.
AggregateKeyLookup = Callable[[Sequence[int]], Mapping[int, Hashable]]


class SingleReplayResult(NamedTuple):
    """What the replay of one dead letter has done.

    Attributes:
        operation_id: The id of the replay.
        command_id: The id of the command that was sent, if any.
        drop_reason: Why the dead letter of a subscribed event was deleted without a command.
        date: The date in the future for which the command waits, if any.
    """

    operation_id: int
    command_id: UUID | None
    drop_reason: str | None
    date: datetime | None = None


class _CannotContinueError(Exception):
    """A replayed task cannot run, or an exchange takes nothing. The message says which."""


class Replay:
    """Send a fixed list of dead letters again, in growing batches.

    Each batch is sent when all commands of the previous one have ended, so a consumer must be
    running. Each command gets one attempt. The replay stops when a known failure occurs again,
    and when it waits for a task that is paused or has no process to run it. It does not wait for a
    command with a date in the future, which keeps that date and gets all its attempts.

    The batches have 1, 2, 5, 20, 50, 200 and then 500 commands. A batch has at most one command of
    each aggregate, which waits behind the waiting commands of that aggregate.

    A task gets one attempt too, even if that raises `RetryLater`. It counts as applied when its
    result is recorded, and its follow-ups are not awaited. If tasks cannot run, the replay stops
    after 5 seconds, and those that it has sent keep waiting.

    An event, a reply or a publication has ended when the relay has published it, or has made a dead
    letter of it again. If no relay works, the replay stops waiting for these after 5 seconds, and
    puts the others back too. If an exchange is missing or refuses them, the replay stops.

    Otherwise each dead letter is treated as by `replay_dead_letter`.

    Args:
        component: The component that owns the dead letters.
        ids: The ids of the dead letters in the order of sending, as
            `DeadLetterReader.ids_in_replay_order` returns them.
        watch: Called before anything is sent, after each change, and regularly while the replay
            waits, with the `Operation` and the seconds for which it has awaited a result. It can
            raise `KeyboardInterrupt` to cancel the replay.
        rate: The maximum number of dead letters per second.

    Attributes:
        left: Why dead letters could not be sent, by their id. These are kept.
        dropped: Why dead letters of subscribed events needed no command, by their id. These are
            deleted, and count as `sent`.
        dates: The future dates for which commands wait, by the ids of their dead letters. These
            count only as `sent`, too.
        outgoing_ids: The dead letters of events, replies and publications that have returned to the
            outbox.

    Example:
        >>> replay = Replay(component, ids, watch=lambda operation, idle_seconds: None)
        >>> replay.run(actor="ann", selection={"kind": "failed"}).state
        'done'
    """

    def __init__(
        self,
        component: Component,
        ids: Sequence[int],
        watch: ReplayProgressCallback,
        *,
        rate: float | None = None,
    ) -> None:
        self._component = component
        self._component_name = component.settings.component_name
        max_bytes = component.settings.max_body_bytes
        self._letters = DeadLetterReader(component.database, self._component_name, max_bytes)
        self._operations = OperationStore(component.database, self._component_name)
        self._letter_ids = ids
        self._report_progress = watch
        self._max_per_second = rate
        self._known_causes: set[str] = set()  # of the sent dead letters, and of new failures
        self._operation_id = 0
        self._is_cancelled = False
        self._last_keepalive_at = monotonic()
        self._waits_for_relay = True
        self.left: dict[int, str] = {}
        self.dropped: dict[int, str] = {}
        self.dates: dict[int, datetime] = {}
        self.outgoing_ids: set[int] = set()

    def run(self, actor: str, selection: dict[str, Any]) -> Operation:
        """Record the start of the replay, send its dead letters again, and wait for the results.

        Args:
            actor: The name of the person or program that starts the replay.
            selection: A description of the dead letters, as JSON values. It is only displayed.

        Returns:
            The final state and counts.

        Raises:
            PersistenceError: The database failed.
        """
        self.begin(actor, selection)
        return self.finish()

    def begin(self, actor: str, selection: dict[str, Any]) -> int:
        """Record the dead-letter replay as running. Nothing is sent until `finish` is called.

        Args:
            actor: The name of the person or program that starts the replay.
            selection: A description of the dead letters, as JSON values. It is only displayed.

        Returns:
            The id of the operation.

        Raises:
            PersistenceError: The database failed.
        """
        letter_ids = self._letter_ids
        self._operation_id = self._operations.begin(actor, selection, len(letter_ids), letter_ids)
        return self._operation_id

    def finish(self) -> Operation:
        """Resend the dead letters in batches until done, cancelled, or an earlier error recurs.

        Batches that were sent are never taken back.

        Returns:
            The final state and counts.

        Raises:
            PersistenceError: The database failed before any `cancel`. The state is then
                `broken off`. Or it failed when the final state was to be stored.
        """
        state: str = states.DONE
        reason = None
        try:
            recurring_cause = self._send_batches()
            if recurring_cause:
                state = states.STOPPED
                reason = self._recurring_failure_message(recurring_cause)
        except _CannotContinueError as error:
            state = states.STOPPED
            reason = f"{error} What was sent keeps waiting. After the repair, replay the rest."
        except KeyboardInterrupt, StopRequested:
            state = states.CANCELLED
            reason = states.REASON_CANCELLED_BY_OPERATOR
        except PersistenceError as error:
            if not self._is_cancelled:
                # The first error is more useful. If this fails too, the row's age shows the state.
                with suppress(PersistenceError):
                    self._record_end(states.BROKEN_OFF, str(error))
                raise
            # The operator has given up on the transaction that failed, which may have hung.
            state = states.CANCELLED
            reason = f"{states.REASON_CANCELLED_BY_OPERATOR} Its last transaction failed: {error}"
        self._record_end(state, reason or self._describe_letters_without_result())
        return self._operations.find(self._operation_id)

    def cancel(self) -> None:
        """Keep `finish` from sending further dead letters. A signal handler may call this."""
        self._is_cancelled = True

    def _describe_letters_without_result(self) -> str | None:
        remarks = []
        if self.dropped:
            letters = format_count_with_noun(len(self.dropped), "dead letter")
            remarks.append(f"Deleted {letters} of events that are duplicates or cause no command.")
        if self.dates:
            remarks.append(describe_dated_commands(len(self.dates)))
        if self.outgoing_ids and not self._waits_for_relay:
            messages = format_count_with_noun(len(self.outgoing_ids), "message")
            remarks.append(f"Put {messages} back for the relay to publish.")
        return " ".join(remarks) or None

    def _record_end(self, state: str, reason: str | None) -> None:
        self._operations.end(self._operation_id, state, reason, skipped=len(self.left))

    def _recurring_failure_message(self, cause: str) -> str:
        """Return the message for a replay that was stopped by a recurring failure."""
        message = f"The same failure came again, that of group {cause}"
        newest = self._letters.newest(DeadLetterSelection(group=cause), 1)
        if newest:
            message += f": {newest[0].reason}"
        return message

    def _send_batches(self) -> str | None:
        """Resend dead letters batch by batch. If an earlier error recurs, return its group's id."""
        started_at = monotonic()
        letter_count = 0
        self._waits_for_relay = can_follow_messages(self._component)
        # Each command gets one attempt: it has had its retries, and the operator is waiting.
        resender = DeadLetterResender(
            self._component,
            self._operation_id,
            follows_messages=self._waits_for_relay,
            used_attempts=self._component.settings.max_attempts - 1,
            skip_reasons=self.left,
            is_last_task_attempt=True,
            drop_reasons=self.dropped,
            dates=self.dates,
            outgoing_ids=self.outgoing_ids,
        )
        for batch in plan_replay_batches(
            self._letter_ids, self._aggregate_keys_by_letter_id, self._batch_sizes()
        ):
            if self._max_per_second:
                self._wait_until(started_at + letter_count / self._max_per_second)
            letter_count += len(batch)
            for ids_of_transaction in self._letters.batches(batch):
                self._check_in()
                sent = resender.send(ids_of_transaction)
                self._known_causes.update(each.fingerprint for each in sent)
            self._operations.update(self._operation_id, skipped=len(self.left))
            recurring_cause = self._wait_for_batch_results()
            if recurring_cause:
                return recurring_cause
        return None

    def _check_in(self, idle_seconds: float = 0.0) -> Operation:
        """Keep the replay's row alive, and report its progress. Raises `StopRequested` if asked."""
        if monotonic() - self._last_keepalive_at > REPLAY_ROW_KEEPALIVE_SECONDS:
            self._operations.update(self._operation_id)
            self._last_keepalive_at = monotonic()
        operation = self._operations.find(self._operation_id)
        self._report_progress(operation, idle_seconds)
        if self._is_cancelled:
            raise StopRequested
        return operation

    def _wait_until(self, moment: float) -> None:
        while (seconds := moment - monotonic()) > 0:
            self._check_in()
            sleep(min(seconds, MAX_REPLAY_RESULT_POLL_SECONDS))

    def _batch_sizes(self) -> Iterator[int]:
        """Yield growing batch sizes for a replay forever, capped by its rate limit per second."""
        max_size = REPLAY_BATCH_SIZES[-1]
        if self._max_per_second:
            max_size = max(1, int(self._max_per_second))
        for size in chain(REPLAY_BATCH_SIZES, repeat(REPLAY_BATCH_SIZES[-1])):
            yield min(size, max_size)

    def _aggregate_keys_by_letter_id(self, letter_ids: Sequence[int]) -> Mapping[int, Hashable]:
        """Return a key that identifies the aggregate of each of these dead letters."""
        letters = self._letters.find_many(letter_ids)
        return {
            letter.id: aggregate_key_of_dead_letter(self._component, letter) for letter in letters
        }

    def _wait_for_batch_results(self) -> str | None:
        """Wait for the replayed commands to end. If a known error recurs, return its group id."""
        recurring_cause = None
        poll_interval = MIN_REPLAY_RESULT_POLL_SECONDS
        last_change_at = monotonic()
        last_process_check_at = last_change_at
        while True:
            operation = self._check_in(monotonic() - last_change_at)
            is_waiting = operation.waiting if self._waits_for_relay else self._awaits_commands()
            if not is_waiting:
                return recurring_cause
            results = tally_finished_replayed_commands(
                self._component.database, self._component_name, self._operation_id
            )
            if results:
                recurring_cause = self._record_causes_and_find_repeat(results) or recurring_cause
                last_change_at = monotonic()
                poll_interval = MIN_REPLAY_RESULT_POLL_SECONDS
                continue
            seconds_since_check = monotonic() - max(last_change_at, last_process_check_at)
            if seconds_since_check > TASK_PROCESS_CHECK_SECONDS:
                if obstacle := self._why_it_cannot_continue():
                    if recurring_cause:
                        return recurring_cause
                    raise _CannotContinueError(obstacle)
                if why_relay_cannot_work(self._component):
                    self._waits_for_relay = False
                last_process_check_at = monotonic()
            sleep(poll_interval)
            poll_interval = min(poll_interval * 1.5, MAX_REPLAY_RESULT_POLL_SECONDS)

    def _awaits_commands(self) -> bool:
        return read_awaited(self._component.database, self._operation_id).command_count > 0

    def _why_it_cannot_continue(self) -> str | None:
        scope = (self._component.database, self._component_name)
        task_obstacle = why_tasks_cannot_run(
            *scope, replayed_task_types(*scope, self._operation_id)
        )
        return task_obstacle or describe_blocked_exchanges(*scope, self._operation_id)

    def _record_causes_and_find_repeat(self, results: Sequence[Any]) -> str | None:
        """Remember the error groups of failed replayed commands. Return one seen before, if any."""
        recurring_cause = None
        for result in results:
            if result.status == FAILED and result.failure:
                if result.failure in self._known_causes:
                    recurring_cause = result.failure
                self._known_causes.add(result.failure)
        return recurring_cause


def replay_dead_letter(
    component: Component, letter_id: int, actor: str, body: bytes | None = None
) -> UUID | None:
    """Send one dead letter again, without waiting for its result.

    A command gets up to `MAX_ATTEMPTS`, and its result is counted in a new `Operation`. A task
    is retried for its whole `retry_for` again. An event, a reply or a publication returns to the
    end of the outbox. A subscribed event is translated again; if it is a duplicate or causes no
    command, its dead letter is only deleted. A command keeps a date in the future, unless it was
    cancelled or an operator had moved it.

    The command keeps its `command_id`, and the dead letter is deleted. A run of a schedule keeps
    its planned time. A command of the kind `crash` or `cancelled` is validated only by the
    consumer, because the project's classes may hang or end the process on it.

    The work of a task may already have been done. Its method under `@on_give_up` is not called a
    second time.

    The dead letter is kept if its command has an invalid date. So is that of a subscribed event
    which still cannot be read or translated, has no id, or matches no subscription.

    Args:
        component: The component that owns the dead letter.
        letter_id: The id of the dead letter.
        actor: The name of the person or program that replays it.
        body: A corrected JSON body. It is sent with a new `command_id`, and the old command
            remains failed. A subscribed event keeps its id.

    Returns:
        The `command_id` that was sent, or None if no command was sent.

    Raises:
        NotReplayable: The dead letter does not exist, or cannot be sent and is kept.
        PersistenceError: The database failed.
    """
    return replay_single_letter(component, letter_id, actor, body).command_id


def replay_single_letter(
    component: Component, letter_id: int, actor: str, body: bytes | None = None
) -> SingleReplayResult:
    """Replay as `replay_dead_letter` does, and also tell why an event has needed no command."""
    operations = OperationStore(component.database, component.settings.component_name)
    selection: dict[str, Any] = {"ids": [letter_id]}
    if body is not None:
        selection["corrected"] = True
    operation_id = operations.begin(actor, selection, asked=1, letter_ids=[letter_id])
    resender = DeadLetterResender(
        component, operation_id, can_follow_messages(component), corrected_body=body
    )
    commands = [each for each in resender.send([letter_id]) if isinstance(each, ReplayedCommand)]
    skip_reason = resender.skip_reasons.get(letter_id)
    drop_reason = resender.drop_reasons.get(letter_id)
    date = resender.dates.get(letter_id)
    reason = describe_dated_commands(1) if date else skip_reason or drop_reason
    operations.end(operation_id, states.DONE, reason, skipped=len(resender.skip_reasons))
    if skip_reason is not None:
        raise NotReplayable(skip_reason)
    command_id = commands[0].command_id if commands else None
    return SingleReplayResult(operation_id, command_id, drop_reason, date)


def plan_replay_batches(
    letter_ids: Sequence[int], look_up_keys: AggregateKeyLookup, batch_sizes: Iterable[int]
) -> Iterator[list[int]]:
    """Split dead-letter ids into ordered batches with at most one dead letter of each aggregate.

    A replay waits for each batch before it sends the next one. The commands of an aggregate are
    therefore applied in order, whichever consumers take them.
    """
    unread_ids = deque(letter_ids)
    candidates = deque[tuple[int, Hashable]]()
    for size in batch_sizes:
        batch_by_aggregate: dict[Hashable, int] = {}
        postponed: list[tuple[int, Hashable]] = []
        while len(batch_by_aggregate) < size and len(postponed) < MAX_POSTPONED_PER_BATCH:
            if not candidates:
                if not unread_ids:
                    break
                next_ids = [unread_ids.popleft() for _ in range(min(size, len(unread_ids)))]
                keys = look_up_keys(next_ids)
                candidates.extend((next_id, keys.get(next_id, next_id)) for next_id in next_ids)
            letter_id, aggregate_key = candidates.popleft()
            if aggregate_key in batch_by_aggregate:
                postponed.append((letter_id, aggregate_key))
            else:
                batch_by_aggregate[aggregate_key] = letter_id
        if not batch_by_aggregate:
            return
        candidates.extendleft(reversed(postponed))
        yield list(batch_by_aggregate.values())
