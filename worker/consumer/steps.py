"""The steps of a command, in their order: from the queue to the acknowledgement."""

import gc
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial
from logging import DEBUG
from time import monotonic
from typing import Any
from uuid import UUID

from domain.messages import Command
from persistence.engine.errors import NotUndone, PersistenceError
from persistence.messages.outbox import Ending
from persistence.messages.retries import RetryRow, count_starts
from persistence.unit_of_work import UnitOfWork
from worker.amqp.channels import Intake
from worker.component import Component
from worker.consumer.outcomes import line_about
from worker.consumer.reading import Reader, Received, deadly
from worker.consumer.settlement import Settlement
from worker.consumer.waiting import Batch, Behind, Due, Lines, has_crashed_too_often, pause_after
from worker.runtime.logs import log

SHORT_WAIT = 0.1  # seconds for a lock, if commands can join a line instead
COLLECT_EVERY = 64 * 2**20  # bytes of messages between two runs of the garbage collector


class Endings(Counter[str]):
    """Counts commands by their ending. `settled`: those for which there was time."""

    def __init__(self, settled: Sequence[tuple[Received, Ending]] = ()) -> None:
        super().__init__([ending for _, ending in settled])
        self.settled = settled
        self.meets_long_lock = False


Settle = Callable[[Settlement, Received], Ending]  # one of the methods of `Settlement`


class Processor:
    """Takes commands through their steps, a batch at a time: all of it is committed, or nothing.

    Methods return how the commands ended, or raise a `PersistenceError`. Then nothing was
    committed, or it is unknown whether the commit succeeded, and the batch can be repeated.
    """

    def __init__(
        self, component: Component, intake: Intake | None = None, due: Due | None = None
    ) -> None:
        """`intake`: where the commands come from, and are acknowledged. `due`: those that wait."""
        self._component = component
        self._intake = intake
        self._due = due
        self._reader = Reader(component.codec, component.settings.max_message_bytes)
        self._seconds = component.settings.batch_seconds
        self._queue = component.settings.command_queue
        self._uncollected = 0  # bytes of messages
        self._counted = component.activity.started

    def take(self, most: int) -> list[Received]:
        """Take some of what is due, and what has arrived, and read it."""
        if self._intake is None:
            return []
        self._take_back_starts()  # see `_start`: one that is left counts as a crash
        due = self._due.take(most, len(self._intake)) if self._due else []
        deliveries, refused = self._intake.take(max(1, most - len(due))), list[Received]()
        if returned := [delivery for delivery in deliveries if delivery.maybe_poison]:
            places = deadly([d.message for d in returned], self._reader.read, self._component.alive)
            tags = {returned[place].tag for place in places}
            refused = [self._reader.refuse(d.message, d.tag) for d in deliveries if d.tag in tags]
            deliveries = [delivery for delivery in deliveries if delivery.tag not in tags]
        batch = [self._reader.read(d.message, d.tag, d.maybe_poison) for d in deliveries]
        if hanging := self._component.activity.hanging:
            batch = [r._replace(maybe_poison=True) if r.command_id in hanging else r for r in batch]
        return due + refused + batch

    def apply(self, batch: Batch, *, wait: bool = True, is_rehearsal: bool = False) -> Endings:
        """Apply commands. One that fails is settled too, and does not affect the others.

        If time runs out, only the first commands are settled. Unless we `wait`, commands of locked
        aggregates join their lines. A rehearsal is rolled back. Raises `Behind`.
        """
        options: dict[str, Any] = {"wait": wait, "is_rehearsal": is_rehearsal}
        headers = (received.message.headers for received in batch)
        self._take_back_starts()  # if the database was away after the last batch
        with self._component.tracing.batch(self._queue, headers):
            try:
                self._start([received.row for received in batch if received.row])
                while True:
                    try:
                        return self._process(batch, Settlement.settle, **options)
                    except NotUndone as error:
                        log.debug("again, with savepoints", commands=len(batch), because=str(error))
                        options["savepoints"] = True
            finally:
                with suppress(PersistenceError):
                    self._take_back_starts()

    def _start(self, rows: Sequence[RetryRow]) -> None:
        """Count a start of these waiting commands, so that one that ends its processes is found.

        That one is applied again after a pause, which grows slowly: a new process takes time, too.
        """
        if rows:
            database, due_at, deaths = self._component.database, None, rows[0].starts
            if deaths:
                due_at = database.now() + pause_after(max(1, deaths // 2), self._component.settings)
            self._counted |= {row.id for row in rows}
            count_starts(database, self._counted, due_at=due_at)

    def _take_back_starts(self) -> None:
        """Take back the starts that were counted: whatever happened, this process still lives."""
        if self._counted:
            count_starts(self._component.database, self._counted, -1)
            self._counted.clear()

    def set_aside(self, batch: Batch, *, wait: bool = True) -> Endings:
        """Store commands that have returned to the queue twice, to apply them from their rows.

        So the queue's delivery limit is not reached, and the one that ends its processes is found.
        """
        reason = "processes ended while they had this command"
        log.warning("set aside commands with which processes have ended", commands=len(batch))
        return self._process(batch, Settlement.settle, wait=wait, why_all_wait=reason)

    def give_up(self, batch: Batch, *, wait: bool = True) -> Endings:
        return self._process(batch, Settlement.give_up, wait=wait)

    def count_failure(self, received: Received, error: PersistenceError) -> Endings:
        return self._process([received], partial(Settlement.count_failure, error=error))

    def postpone(self, received: Received, error: PersistenceError) -> Endings:
        """Add a command that could not be applied to the line of its aggregate."""
        reason = f"{type(error).__name__}: {error}"
        return self._process([received], Settlement.settle, why_all_wait=reason)

    def _process(
        self,
        batch: Batch,
        settle: Settle,
        *,
        wait: bool = True,
        savepoints: bool = False,
        is_rehearsal: bool = False,
        why_all_wait: str | None = None,
    ) -> Endings:
        """Take a batch through the steps from the locks to the acknowledgement.

        With `why_all_wait`, nothing is applied, and all commands are stored with this reason.
        Raises `Behind` if others come first.
        """
        self._collect_garbage(sum(received.message.size for received in batch))
        with self._component.unit_of_work() as unit:
            if savepoints:
                unit.use_savepoints()
            if not wait:
                unit.wait_for_locks(SHORT_WAIT)
            handlers = self._component.handlers(unit)
            applies = settle is Settlement.settle and not why_all_wait  # only then we lock
            commands = self._commands_to_run(batch) if applies else []
            # The inbox is read after this, to see what the previous holder of a lock has committed.
            locked_by_others = handlers.lock(commands, wait=wait) if applies else set()
            lines = Lines(self._component, locked_by_others, why_all_wait)
            batch = self._lock_rows(unit, batch)
            if waiting := self._read_inbox(unit, batch):
                ready = lines.read(unit, waiting, batch)
                if ready and applies and self._due and self._due.are_first(ready):
                    raise Behind(ready)
            settlement = Settlement(unit, handlers, self._component, lines)
            endings = self._handle(batch, partial(settle, settlement))
            unit.write()
            if is_rehearsal:
                return endings
            unit.commit()
        endings.meets_long_lock = settlement.meets_long_lock
        settlement.failures.report()
        for lost in unit.lost_parts():
            log.warning("a changed value lost parts that its class does not know", **lost._asdict())
        tags = [received.tag for received, _ in endings.settled if received.tag]
        if self._intake is not None and tags:
            self._intake.acknowledge(tags)
        if self._due and unit.retries.are_news:
            self._due.news()
        ended = {received.row.id for received, _ in endings.settled if received.row}
        self._counted -= ended - unit.retries.postponed
        return endings

    def _commands_to_run(self, batch: Batch) -> list[Command]:
        """Leave out commands that have crashed too often: loading may have caused the crashes."""
        settings = self._component.settings
        return [r.command for r in batch if r.command and not has_crashed_too_often(r, settings)]

    def _collect_garbage(self, size: int) -> None:
        """Count the bytes of a batch, even if it fails later, and run the garbage collector if due.

        By itself it counts objects, and a large message has as few as a small one. Exceptions of
        handlers and reference cycles in a team's classes can keep messages in memory until it runs.
        """
        self._uncollected += size
        if self._uncollected >= COLLECT_EVERY:
            self._uncollected = 0
            gc.collect()

    def _lock_rows(self, unit: UnitOfWork, batch: Batch) -> Batch:
        """Lock the rows of waiting commands. Without its row, one is a copy, and is not applied."""
        if not (row_ids := [received.row.id for received in batch if received.row]):
            return batch
        askers = unit.retries.lock(row_ids)

        def now(row: RetryRow) -> RetryRow | None:
            return row._replace(askers=askers[row.id]) if row.id in askers else None

        return [r._replace(row=now(r.row)) if r.row else r for r in batch]

    def _read_inbox(self, unit: UnitOfWork, batch: Batch) -> set[UUID]:
        """Read the inbox rows of the commands; return the aggregates that have waiting ones."""
        aggregate_id = self._component.aggregate_id
        aggregates = {line for received in batch if (line := aggregate_id(received.command))}
        command_ids = {received.command_id for received in batch if received.command_id}
        return unit.inbox.read(command_ids, aggregates)

    def _handle(self, batch: Iterable[Received], settle: Callable[[Received], Ending]) -> Endings:
        """Settle one command after the other, until the time of the batch is over."""
        settled: list[tuple[Received, Ending]] = []
        until = monotonic() + self._seconds
        tracing, activity = self._component.tracing, self._component.activity
        is_logged = log.is_enabled_for(DEBUG)
        try:
            for received in batch:
                self._component.alive()
                activity.command = received.command_id
                if tracing.is_on:
                    message = received.message
                    with tracing.command(self._queue, message.headers, message.message_id):
                        ending = settle(received)
                else:  # even an empty block takes time
                    ending = settle(received)
                settled.append((received, ending))
                if is_logged:
                    line = line_about(self._component, received, "command settled", ending=ending)
                    log.debug(**line)
                if monotonic() > until:
                    break
        finally:
            activity.command = None
        return Endings(settled)
