"""Workers with one promise taken out, to show that the checker sees it.

`MUTANT=no_inbox python -m tests.chaos.mutants consume`; `MUTANT=none` is the worker as it is.
"""

import os
import warnings
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from time import sleep
from typing import Any
from unittest.mock import patch
from uuid import uuid4
from weakref import WeakKeyDictionary

import pika
from sqlalchemy import select

from domain.follow_ups import follow_ups_from_result
from domain.messages import Task
from persistence.batches.batch import Batch
from persistence.engine import process_locks
from persistence.engine.bulk import TableRows
from persistence.engine.row_encoding import EXPECTED_OLD_VALUE_KEY_PREFIX
from persistence.held.transactions import Transactions
from persistence.inbox import results
from persistence.inbox.store import Inbox
from persistence.tables import retries
from persistence.waiting.crash_counts import CommandCrashCounts
from persistence.waiting.encoding import RetryHeaders
from persistence.waiting.store import RowLockResult, WaitingCommandStore
from tests.sample.thing import CommandHandler, Create
from tests.support import hanging
from tests.support.misbehaving import held
from worker.amqp.wire import message_from_stored_command
from worker.cli import main
from worker.consumer import consumer, database_outage
from worker.consumer.batcher import Batcher
from worker.consumer.takeover import Takeover
from worker.definition.task_handler import TaskHandler
from worker.processing import follow_ups as follow_ups_module
from worker.processing import jobs, recorder
from worker.processing.follow_ups import FollowUpEncoder, store_follow_up
from worker.processing.job_queue import JobQueue
from worker.relay import outbox_source, publisher
from worker.runtime.health import require_schema
from worker.runtime.pause import Pause
from worker.runtime.watchdog import Watchdog
from worker.tasks import recording
from worker.tasks import takeover as task_takeover
from worker.tasks.attempt import FinishedAttempt, Succeeded


def mutate(owner: object, name: str, replacement: object) -> None:
    """Replace an attribute. Unlike an assignment, this fails if the attribute has been renamed."""
    patch.object(owner, name, replacement).start()


def ack_before_commit() -> None:
    """Acknowledge the second batch before it is applied, and then crash."""
    take_new = Batcher._take_new
    batches = []

    def take_and_acknowledge(self: Any, *arguments: Any) -> Any:
        batch = take_new(self, *arguments)
        if batch:
            batches.append(batch)
        if len(batches) == 2:
            self._deliveries.acknowledge(batch)
            self._deliveries._intake.flush_acknowledgements()
            os._exit(1)
        return batch

    mutate(Batcher, "_take_new", take_and_acknowledge)


def no_inbox() -> None:
    """Neither look up nor record any command in the inbox."""
    mutate(Inbox, "get", lambda self, command_id: None)
    mutate(Inbox, "record", lambda self, entry: None)


def publish_before_commit() -> None:
    """Events leave while the transaction is open, which then dies with its process."""
    write = Batch.write
    warnings.filterwarnings("ignore", "BlockingConnection is deprecated")

    def leak(self: Any) -> None:
        write(self)
        if self._component_name:  # else it only asks whether the database takes something
            parameters = pika.URLParameters(os.environ["AMQP_URL"])
            with pika.BlockingConnection(parameters) as connection:
                for row in self.outbox._rows:
                    properties = pika.BasicProperties(
                        type=row["type"], message_id=row["message_id"], headers={}
                    )
                    exchange = f"{os.environ['COMPONENT_NAME']}.events"
                    connection.channel().basic_publish(
                        exchange, "", row["body"].encode(), properties
                    )
            os._exit(1)

    mutate(Batch, "write", leak)


def relay_without_lock() -> None:
    """Every relay believes that it is the only one."""
    mutate(process_locks._AdvisoryLock, "acquire", lambda self, *, wait: True)


def consume_without_lock() -> None:
    """Every consumer believes that it is the only one."""
    begin, take = process_locks._AdvisoryLock.__init__, process_locks._AdvisoryLock._try_acquire
    of_consumers = set()

    def named(self: Any, connection: Any, name: str) -> None:
        begin(self, connection, name)
        if "consumer" in name:
            of_consumers.add(self._key)

    mutate(process_locks._AdvisoryLock, "__init__", named)
    mutate(
        process_locks._AdvisoryLock,
        "_try_acquire",
        lambda self: self._key in of_consumers or take(self),
    )
    # Else it would wait for a while until the others have left the queue.
    mutate(Takeover, "wait_for_queue", lambda *_, **__: None)


def delete_past_a_nack() -> None:
    """Whatever is confirmed is deleted, whether what came before it is or not."""
    publish, batches = publisher.BatchPublisher._publish_next_batch, Counter[str]()

    def in_large_batches(self: Any, *arguments: Any, **options: Any) -> None:
        # Small batches, after the first nack, would hide the harm by luck.
        if self.kind == "event" and batches["event"] < 6:
            self._batch_size = publisher.MAX_PUBLISH_BATCH_SIZE
        publish(self, *arguments, **options)
        batches[self.kind] += bool(self._sent)

    mutate(publisher.BatchPublisher, "_publish_next_batch", in_large_batches)
    mutate(
        outbox_source,
        "deletable_outbox_event_ids",
        lambda sent: [row.id for row, sending in sent if sending.confirmed],
    )


def inbox_without_condition() -> None:
    """What is known of a command is changed by whoever comes, whatever it has become."""
    changed = Inbox.pending_updates.fget

    def in_any_state(inbox: Inbox) -> TableRows:
        table, rows, key = changed(inbox)  # type: ignore[misc]  # a property has its function
        bare = [
            {name: row[name] for name in row if not name.startswith(EXPECTED_OLD_VALUE_KEY_PREFIX)}
            for row in rows
        ]
        return TableRows(
            table,
            bare,
            tuple(name for name in key if not name.startswith(EXPECTED_OLD_VALUE_KEY_PREFIX)),
        )

    mutate(Inbox, "pending_updates", property(in_any_state))
    # Else it would hear before it writes that its connection, and with it the command, has gone.
    mutate(Pause, "keep_alive_if_due", lambda self: None)


def rows_without_locks() -> None:
    """Let two consumers apply the same waiting command, without checking what became of it."""
    inbox_without_condition()

    def read_without_locking(self: Any, row_ids: Any) -> RowLockResult:
        query = select(retries.c.id, retries.c.due_at).where(retries.c.id.in_(row_ids))
        return RowLockResult(dict(self._transaction.execute(query).all()), held_by_others=set())

    mutate(WaitingCommandStore, "lock", read_without_locking)


def rows_deleted_when_taken() -> None:
    """Delete the row of a waiting command before the command is applied."""

    def delete_rows(self: CommandCrashCounts, database: Any, row_ids: Any) -> None:
        database.write(retries.delete().where(retries.c.id.in_(row_ids)))

    mutate(CommandCrashCounts, "raise_counts", delete_rows)


def no_watchdog() -> None:
    """Whoever hangs goes on hanging, and keeps what it has taken."""
    mutate(Watchdog, "check_process", lambda self: None)


def back_after_a_read() -> None:
    """Consider an outage of the database over as soon as a read succeeds."""
    mutate(database_outage, "check_database_writable", require_schema)
    mutate(database_outage.DatabaseOutage, "_dry_run_next_batch", lambda self: None)


def follow_ups_after_commit() -> None:
    """Store the follow-ups of a batch in a second transaction, a moment after their causes."""
    commit = Batch.commit
    unstored: WeakKeyDictionary[Batch, list[Any]] = WeakKeyDictionary()

    def keep_in_memory(batch: Batch, component: Any, follow_up: Any) -> None:
        unstored.setdefault(batch, []).append((component, follow_up))

    def commit_and_then_store(self: Batch) -> None:
        commit(self)
        if self not in unstored:
            return
        sleep(0.3)  # Widens the gap, so that a few faults are enough to hit it.
        with Batch(self._database, self._component_name) as second_batch:
            for component, follow_up in unstored.pop(self):
                store_follow_up(second_batch, component, follow_up)
            commit(second_batch)

    mutate(follow_ups_module, "store_follow_up", keep_in_memory)
    mutate(Batch, "commit", commit_and_then_store)


def publish_internal_outcomes() -> None:
    """Publish `CommandAccepted` for an internal command, too, such as an obsolete deadline."""
    mutate(recorder, "InternalCommand", type("NoCommand", (), {}))


def new_id_for_each_attempt() -> None:
    """Give a task another `command_id`, and so another idempotency key, in each attempt."""
    handle = TaskHandler.handle
    mutate(
        TaskHandler, "handle", lambda self, task: handle(self, replace(task, command_id=uuid4()))
    )


def keep_results_of_ended_tasks() -> None:
    """Store the follow-ups of an attempt that succeeds after its task has ended, under new ids."""
    record = recording._AttemptRecorder.record

    def record_and_keep_result(self: Any, attempt: FinishedAttempt) -> results.CommandResult:
        state = record(self, attempt)
        if state == results.DUPLICATE and isinstance(attempt.result, Succeeded):
            commands = [
                replace(each.command, command_id=uuid4()) for each in attempt.result.follow_ups
            ]
            follow_ups = follow_ups_from_result(commands, source="the mutant")
            cause = message_from_stored_command(attempt.task.message)
            encoder = FollowUpEncoder(self._component)
            for follow_up in encoder.encode(follow_ups, Task(), cause, self._batch.now()):
                store_follow_up(self._batch, self._component, follow_up)
        return state

    mutate(recording._AttemptRecorder, "record", record_and_keep_result)


def give_up_after_each_replay() -> None:
    """Overlook the mark in a dead letter that its task has been given up."""
    mutate(RetryHeaders, "is_given_up", False)


def real_commits() -> None:
    """Let each commit of a service's code be a real one."""
    commit = Transactions.commit

    def commit_really(self: Any, transaction: Any) -> None:
        commit(self, transaction)
        if not self._is_ending:
            self._connection.open().commit()
            self._has_begun = False
            self._savepoints.clear()

    mutate(Transactions, "commit", commit_really)


def jobs_pass_a_failed_one() -> None:
    """Go on with the jobs of a key after one of them has failed."""
    mutate(jobs, "RETRYING", "no status")


def lanes_without_keys() -> None:
    """Let a lane take a job, whoever has its keys."""
    begin = JobQueue.__init__

    def with_a_key_for_each_job(self: Any, waiting: Any, *limits: Any) -> None:
        begin(self, [replace(job, keys=frozenset([job.position])) for job in waiting], *limits)

    mutate(JobQueue, "__init__", with_a_key_for_each_job)


def tasks_without_keys() -> None:
    """Store each task without its ordering key."""
    mutate(follow_ups_module, "header_of_ordering_key", lambda task: {})


def takeover_without_lock() -> None:
    """Take a silent task process for dead, even if it holds its lock."""
    mutate(task_takeover, "is_lock_held", lambda database, name: False)


MUTANTS: dict[str, Callable[[], None]] = {
    mutant.__name__: mutant
    for mutant in (
        ack_before_commit,
        no_inbox,
        publish_before_commit,
        relay_without_lock,
        consume_without_lock,
        delete_past_a_nack,
        rows_without_locks,
        rows_deleted_when_taken,
        no_watchdog,
        back_after_a_read,
        follow_ups_after_commit,
        publish_internal_outcomes,
        new_id_for_each_attempt,
        keep_results_of_ended_tasks,
        give_up_after_each_replay,
        real_commits,
        jobs_pass_a_failed_one,
        lanes_without_keys,
        tasks_without_keys,
        takeover_without_lock,
    )
}

if __name__ == "__main__":
    if "HANG_AT" in os.environ:
        hanging.arm()
    if os.environ["MUTANT"] != "none":
        MUTANTS[os.environ["MUTANT"]]()
    if "HOLD" in os.environ:
        CommandHandler._methods[Create] = held(CommandHandler.create)
    if "GIVE_BACK_AFTER" in os.environ:
        mutate(consumer, "GIVE_BACK_AFTER_SECONDS", float(os.environ["GIVE_BACK_AFTER"]))
    main()
