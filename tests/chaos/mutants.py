"""Workers with one promise taken out, to show that the checker sees it.

`MUTANT=no_inbox python -m tests.chaos.mutants consume`; `MUTANT=none` is the worker as it is.
Each `type: ignore` here marks a method that a mutant replaces: that is what a mutant is.
"""

import os
import warnings
from collections import Counter
from collections.abc import Callable
from typing import Any

import pika
from sqlalchemy import select
from worker.consumer.batches import Batches

from persistence.engine import locks
from persistence.engine.bulk import WAS, Part
from persistence.messages import retries
from persistence.messages.inbox import Inbox
from persistence.unit_of_work import UnitOfWork
from tests.sample.thing import CommandHandler, Create
from tests.support import hanging
from tests.support.misbehaving import held
from worker.cli import main
from worker.consumer import batch_runner, steps
from worker.consumer.consumer import Storage
from worker.consumer.takeover import Takeover
from worker.relay import outbox_source, publisher
from worker.runtime.health import require_schema
from worker.runtime.stop import Pause
from worker.runtime.watchdog import Watchdog


def ack_before_commit() -> None:
    """The second batch is acknowledged first; then the process dies, as processes do."""
    take = Batches._next
    batches = []

    def early(self: Any) -> Any:
        batch = take(self)
        if batch:
            batches.append(batch)
        if len(batches) == 2:
            self._intake.acknowledge([item.tag for item in batch])
            for _ in range(5):
                self._intake._broker.step(0.1)
            os._exit(1)
        return batch

    Batches._next = early  # type: ignore[method-assign]  # the mutation


def no_inbox() -> None:
    """Nobody looks up what is known, and nobody writes it down."""
    Inbox.read = lambda *_: set()  # type: ignore[method-assign]  # the mutation
    Inbox.get = lambda self, command_id: None  # type: ignore[method-assign]  # the mutation
    Inbox.record = lambda self, entry: None  # type: ignore[method-assign]  # the mutation


def publish_before_commit() -> None:
    """Events leave while the transaction is open, which then dies with its process."""
    write = UnitOfWork.write
    warnings.filterwarnings("ignore", "BlockingConnection is deprecated")

    def leak(self: Any) -> None:
        write(self)
        if self._component:  # else it only asks whether the database takes something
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

    UnitOfWork.write = leak  # type: ignore[method-assign]  # the mutation


def relay_without_lock() -> None:
    """Every relay believes that it is the only one."""
    locks._AdvisoryLock.acquire = lambda self, *, wait: True  # type: ignore[method-assign]  # the mutation


def consume_without_lock() -> None:
    """Every consumer believes that it is the only one."""
    begin, take = locks._AdvisoryLock.__init__, locks._AdvisoryLock._take
    of_consumers = set()

    def named(self: Any, connection: Any, name: str) -> None:
        begin(self, connection, name)
        if "consumer" in name:
            of_consumers.add(self._key)

    locks._AdvisoryLock.__init__ = named  # type: ignore[method-assign]  # the mutation
    locks._AdvisoryLock._take = (  # type: ignore[method-assign]  # the mutation
        lambda self: self._key in of_consumers or take(self)
    )
    # Else it would wait for a while until the others have left the queue.
    Takeover.wait_for_queue = lambda *_, **__: None  # type: ignore[method-assign]  # the mutation


def delete_past_a_nack() -> None:
    """Whatever is confirmed is deleted, whether what came before it is or not."""
    publish, batches = publisher.BatchPublisher._publish_next_batch, Counter[str]()

    def in_large_batches(self: Any, *arguments: Any, **options: Any) -> None:
        # Small batches, after the first nack, would hide the harm by luck.
        if self.kind == "event" and batches["event"] < 6:
            self._batch_size = publisher.MAX_BATCH_SIZE
        publish(self, *arguments, **options)
        batches[self.kind] += bool(self._sent)

    publisher.BatchPublisher._publish_next_batch = in_large_batches  # type: ignore[method-assign]  # the mutation
    outbox_source.deletable = lambda sent: [  # type: ignore[assignment]  # the mutation
        row.id for row, sending in sent if sending.confirmed
    ]


def inbox_without_condition() -> None:
    """What is known of a command is changed by whoever comes, whatever it has become."""
    changed = Inbox.changed.fget

    def in_any_state(inbox: Inbox) -> Part:
        table, rows, key = changed(inbox)  # type: ignore[misc]  # a property has its function
        bare = [{name: row[name] for name in row if not name.startswith(WAS)} for row in rows]
        return Part(table, bare, tuple(name for name in key if not name.startswith(WAS)))

    Inbox.changed = property(in_any_state)  # type: ignore[method-assign,assignment]  # the mutation
    # Else it would hear before it writes that its connection, and with it the command, has gone.
    Pause.between = lambda self: None  # type: ignore[method-assign]  # the mutation


def rows_without_locks() -> None:
    """Two consumers may have the same waiting command, and neither looks what became of it."""
    inbox_without_condition()

    def read(self: Any, row_ids: Any) -> Any:
        these = select(*retries._columns).where(retries.retries.c.id.in_(row_ids))
        return {row.id: row.askers for row in map(retries._row, self._transaction.execute(these))}

    retries.Retries.lock = read  # type: ignore[method-assign]  # the mutation


def rows_deleted_when_taken() -> None:
    """A waiting command is forgotten as soon as somebody begins to apply it."""

    def forget(database: Any, row_ids: Any, *_: Any, **__: Any) -> None:
        with database.engine.begin() as connection:
            connection.execute(retries.retries.delete().where(retries.retries.c.id.in_(row_ids)))

    steps.count_starts = forget  # type: ignore[assignment]  # the mutation


def no_watchdog() -> None:
    """Whoever hangs goes on hanging, and keeps what it has taken."""
    Watchdog.look = lambda self: None  # type: ignore[method-assign]  # the mutation


def back_after_a_read() -> None:
    """The database is believed to be back as soon as it can be read."""
    Storage._try = lambda self: require_schema(self._database)  # type: ignore[method-assign]  # the mutation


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
        batch_runner.GIVE_BACK_AFTER_SECONDS = float(os.environ["GIVE_BACK_AFTER"])
    main()
