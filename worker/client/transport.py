"""Carries a checked command to the broker or into a transaction, unless a test records it."""

import os
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Protocol

from persistence.incoming.sending import Insertion, insert_row, insert_row_async
from worker.amqp.sending_channel import Destination
from worker.client.connection_thread import ConnectionThread
from worker.client.requests import Request
from worker.client.target import Target


@dataclass(frozen=True)
class SentCommand:
    """A command that `record_commands` has recorded, with the options of its `send`.

    Attributes:
        command: The object that was sent: a command, or a `RemoteCommand`.
        timeout: The seconds to wait.
        expected_version: The version that the aggregate must have, or None.
        deliver_at: The time at which the command is to be applied, or None.
        correlation_id: The id for its events, or None.
        headers: The sender's own headers, or None.
        connection: The connection of the sender's transaction, or None.
        expiration: The time that the command may wait in the queue, or None.
    """

    command: Any
    timeout: float | None
    expected_version: int | None
    deliver_at: datetime | None
    correlation_id: str | None
    headers: Mapping[str, str | int] | None
    connection: Any
    expiration: timedelta | None = None


class Transport(ABC):
    """The two ways on which a command leaves a client."""

    @abstractmethod
    def perform(self, request: Request) -> None:
        """Send a command that has no connection, and wait for the end of its request."""

    async def perform_async(self, request: Request) -> None:
        self.perform(request)

    def insert(self, connection: object, insertion: Insertion) -> None:
        """Send a command in the transaction of a connection."""
        insert_row(connection, insertion)

    async def insert_async(self, connection: object, insertion: Insertion) -> None:
        await insert_row_async(connection, insertion)


class BrokerTransport(Transport):
    """Gives each process a connection thread of its own, and leaves that of its parent alone.

    It compares process ids, because servers that fork in C, such as uWSGI, skip Python's hooks.
    """

    def __init__(self, get_target: Callable[[], Target]) -> None:
        self._get_target = get_target
        self._threads: dict[int, ConnectionThread] = {}
        self._is_closed = False

    def perform(self, request: Request) -> None:
        self._current_thread().perform(request)

    async def perform_async(self, request: Request) -> None:
        await self._current_thread().perform_async(request)

    def close(self) -> None:
        self._is_closed = True
        if thread := self._threads.get(os.getpid()):
            thread.close()

    def _current_thread(self) -> ConnectionThread:
        process_id = os.getpid()
        if process_id not in self._threads:
            target = self._get_target()
            thread = ConnectionThread(target.open_broker, target.destination)
            self._threads.setdefault(process_id, thread)
            if self._is_closed:  # Another thread has closed it meanwhile.
                self.close()
        return self._threads[process_id]


class Recorder(Protocol):
    """A block of `record_commands`."""

    def transport_for(self, command: object, destination: Destination) -> Transport:
        """Return the transport that takes the place of a client's own."""

    def record(self, sent: SentCommand) -> None:
        """Note a command that was sent."""


# The innermost is last. It is no context variable, because a web server under test has threads.
recorders: list[Recorder] = []


def current_recorder() -> Recorder | None:
    """Return the innermost block of `record_commands`, if one is open."""
    return next(reversed(recorders), None)
