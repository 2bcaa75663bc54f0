"""`record_commands`, which keeps the clients of an application under test away from all servers.

It must work without pytest.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import Any, Literal, NamedTuple

from persistence.incoming.sending import Insertion, check_async_connection, check_connection
from worker.amqp.sending_channel import Destination
from worker.client.requests import Request
from worker.client.transport import SentCommand, Transport, recorders
from worker.component import Component
from worker.testing.summary import show_warning


@contextmanager
def record_commands() -> Iterator[list[SentCommand]]:
    """Record what every `Client` of the process sends within a block, instead of sending it.

    That includes clients that exist already, and those of other threads. The command, its options
    and the kind of its `connection` are checked as in production. Neither a broker nor that
    connection is used, so a rollback removes no entry. `call` raises an `AssertionError`. Blocks
    nest, and the innermost one records.

    Once a test has the fixture `world`, clients of that component act as `world.client`. With
    `world` or `wire`, a `connection` gets its row. The list still gets each `send`, but no `call`.
    A project that overrides one of these fixtures must request the original.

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

    fixture_name: Literal["world", "wire"]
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

# The commands that no fixture has taken. The plugin clears it before each test's own fixtures.
unreceived: list[tuple[object, Destination]] = []


def receiving(receiver: Receiver) -> AbstractContextManager[None]:
    """Pass recorded commands on to a fixture, for the duration of a block."""
    missed = {type(command).__name__ for command, to in unreceived if receiver.takes(command, to)}
    if missed:
        name = receiver.fixture_name
        problem = (
            f"`{name}` does not get what an earlier fixture has sent: {', '.join(sorted(missed))}."
        )
        remedy = f"Add `{name}` to the arguments of the fixture that sends."
        show_warning(f"{problem} {remedy}")
    return _listed(_receivers, receiver)


class NoBroker(Transport):
    """Drops the commands that would go to the broker."""

    def perform(self, request: Request) -> None:
        if request.wants_outcome:
            raise AssertionError(
                f"{request.message.type} has no outcome, because commands are only recorded. Write"
                " this test as a pytest function with the fixture `world`. In a `TestCase`, or for"
                " a command of another component, patch the client's `call` instead."
            )


class _NoServers(NoBroker):
    def insert(self, connection: object, insertion: Insertion) -> None:
        check_connection(connection)

    async def insert_async(self, connection: object, insertion: Insertion) -> None:
        check_async_connection(connection)


class _Recording:
    def __init__(self) -> None:
        self.sent: list[SentCommand] = []

    def transport_for(self, command: object, destination: Destination) -> Transport:
        takers = (each for each in _receivers if each.takes(command, destination))
        by_name = {each.fixture_name: each for each in takers}
        if receiver := by_name.get("world") or by_name.get("wire"):
            return receiver.transport
        unreceived.append((command, destination))
        return _NoServers()

    def record(self, sent: SentCommand) -> None:
        if sent.headers is not None:  # The sender may use the same dict for its next command.
            sent = replace(sent, headers=dict(sent.headers))
        self.sent.append(sent)


@contextmanager
def _listed[T](entries: list[T], entry: T) -> Iterator[None]:
    entries.append(entry)
    try:
        yield
    finally:
        entries.remove(entry)
