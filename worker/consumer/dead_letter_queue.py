"""Fails the commands that the broker has moved to the dead-letter queue."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from math import inf
from time import monotonic
from typing import NoReturn

from persistence.engine.errors import PersistenceError, TooSlow
from worker.amqp.broker import Broker
from worker.amqp.channels import Intake
from worker.amqp.declarations import dead_letter_queue
from worker.component import Component
from worker.consumer.batches import Batches, Locks, Pace, Settle
from worker.consumer.reading import Received
from worker.consumer.steps import Endings
from worker.consumer.waiting import Batch
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs import Reasons, log
from worker.runtime.stop import Backoff

LONGEST = 60.0  # seconds between two attempts to open the connection


class Crashed(Batches):
    """Fails the commands that it takes, without applying them."""

    def _way(self, batch: Batch) -> Settle:
        return self._processor.give_up

    def _count_failure(self, item: Received, error: PersistenceError) -> Endings:
        if isinstance(error, TooSlow):  # no handler has run, and another attempt would apply it
            self._fail([item], error)
        return super()._count_failure(item, error)

    def _postpone(self, item: Received, error: PersistenceError) -> NoReturn:
        self._fail([item], error)


class DeadLetterQueue:
    """Settles the dead-letter queue on a connection of its own, which a message may end."""

    def __init__(self, component: Component, connect: Callable[[Broker], Broker]) -> None:
        """`connect` begins to open a second connection beside the given one, without waiting."""
        self._component = component
        self._connect = connect
        self._queue = dead_letter_queue(component.settings)
        self._broker: Broker | None = None
        self._intake: Intake | None = None
        self._batches: Crashed | None = None
        self._open_at = 0.0
        self._backoff = Backoff(1.0, LONGEST)
        self._logged = Reasons()
        self._stopped = False
        self._pace = Pace(1, component.settings.batch_seconds)
        self._locks = Locks()
        self.failed: Batch = ()  # no command is applied, so none is rehearsed

    @property
    def unsettled(self) -> bool:
        return bool(self._batches and self._batches.unsettled)

    @property
    def idle(self) -> float:
        return self._batches.idle if self._batches else inf

    def serve(self, main: Broker) -> None:
        """Open the connection when it is time to, then consume; `main` keeps it alive."""
        with self._losses():
            if self._broker is None:
                if not self._stopped and monotonic() > self._open_at:
                    self._broker = self._connect(main)
            elif self._broker.lost:
                raise self._broker.lost
            elif self._batches is None and self._broker.is_open:
                kept = self._component.settings.correlation_headers
                self._intake = Intake(self._broker, self._queue, 1, kept)
                self._batches = Crashed(self._component, self._intake, self._pace, self._locks)

    def step(self) -> Endings:
        with self._losses():
            if self._batches:
                return self._batches.step()
        return Endings()

    def stop(self) -> None:
        """Stop consuming; commands that were delivered may still be settled."""
        with self._losses():
            if self._intake:
                self._intake.stop()
        self._stopped = True

    def close(self) -> None:
        """Close the connection; unsettled commands return to the queue."""
        broker, self._broker, self._intake, self._batches = self._broker, None, None, None
        if broker:
            broker.close()

    @contextmanager
    def _losses(self) -> Iterator[None]:
        """Close a lost connection, log each new reason once, and wait longer each time."""
        try:
            yield
        except BrokerUnavailable as error:
            reason = str(error)
            self.close()
            if monotonic() > self._open_at + LONGEST:  # it was open for long
                self._backoff.reset()
                self._logged.clear()
            if self._logged.is_new(reason):
                log.error("cannot take from the backstop queue", queue=self._queue, error=reason)
            self._open_at = monotonic() + self._backoff.next_pause()
