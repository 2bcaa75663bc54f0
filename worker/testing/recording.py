"""`record_commands`, which keeps the clients of an application under test away from all servers.

It must work without pytest.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import Any, NamedTuple, TypeVar

from persistence.incoming.sending import check_async_connection, check_connection
from worker.amqp.command_channel import Destination
from worker.client.requests import Request
from worker.client.transport import Insertion, SentCommand, Transport, recorders
from worker.component import Component

T = TypeVar("T")


@contextmanager
def record_commands() -> Iterator[list[SentCommand]]:
    """Record what every `Client` of the process sends within a block, instead of sending it.

    That includes clients that exist already, and those of other threads. The command, its options
    and the kind of its `connection` are checked as in production. Neither a broker nor that
    connection is used, so a rollback removes no entry. `call` raises an `AssertionError`. Blocks
    nest, and the innermost one records.

    Once a test has the fixture `world`, clients of that component act as `world.client`. With
    `world` or `wire`, a `connection` gets its row. The list still gets each `send`, but no `call`.

    Yields:
        The list to which each `send` and `send_async` appends its command.

    Example:
        ```python
        with record_commands() as sent:
            sell_card("ann@example.com", cents=500)
        assert sent[0].command.cents == 500
        ```
    """
    recording = _Recording()
    with _listed(recorders, recording):
        yield recording.sent


class Receiver(NamedTuple):
    """A fixture that takes the recorded commands for its component."""

    get_component: Callable[[], Component]
    transport: Transport

    def takes(self, command: Any, destination: Destination) -> bool:
        component = self.get_component()
        if destination.is_remote:
            return destination.queue == component.settings.command_queue
        try:
            component.codec.type_of(command)
        except KeyError:
            return False
        return True


_receivers: list[Receiver] = []


def receiving(receiver: Receiver) -> AbstractContextManager[None]:
    """Pass recorded commands on to a fixture, for the duration of a block."""
    return _listed(_receivers, receiver)


class RowsOnly(Transport):
    """Inserts the commands that have a connection, and drops the others."""

    def perform(self, request: Request) -> None:
        if request.wants_outcome:
            raise AssertionError(
                f"{request.message.type} has no outcome, because commands are only recorded. Give"
                " this test the fixture `world`, which applies the commands of its component. For"
                " a command of another component, patch the client's `call`."
            )


class _Nowhere(RowsOnly):
    def insert(self, connection: object, insertion: Insertion) -> None:
        check_connection(connection)

    async def insert_async(self, connection: object, insertion: Insertion) -> None:
        check_async_connection(connection)


class _Recording:
    def __init__(self) -> None:
        self.sent: list[SentCommand] = []

    def transport_for(self, command: object, destination: Destination) -> Transport:
        transports = [each.transport for each in _receivers if each.takes(command, destination)]
        # If a test has both fixtures, `world` goes before `wire`.
        transports.sort(key=lambda each: isinstance(each, RowsOnly))
        return transports[0] if transports else _Nowhere()

    def record(self, sent: SentCommand) -> None:
        if sent.headers is not None:  # The sender may use the same dict for its next command.
            sent = replace(sent, headers=dict(sent.headers))
        self.sent.append(sent)


@contextmanager
def _listed(entries: list[T], entry: T) -> Iterator[None]:
    entries.append(entry)
    try:
        yield
    finally:
        entries.remove(entry)
