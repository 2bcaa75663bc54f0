"""Commands as any other program sends them, what becomes of each, and an end for the unwanted."""

import json
from collections import deque
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple
from uuid import UUID, uuid4

from domain.exceptions import DomainError
from domain.messages import CommandFailed, CommandRejected
from persistence.config.project import program
from persistence.engine.errors import Collision
from persistence.messages.outbox import OutgoingMessage
from persistence.messages.retries import TURN
from persistence.operations.commands import WaitingRow
from schemas.codec import Codec
from schemas.fields.numbers import read_float
from schemas.message import Undecodable
from worker.amqp.broker import Broker
from worker.amqp.channels import Publisher, Sending
from worker.amqp.topology import PRECONDITION_FAILED
from worker.amqp.wire import DIRECT_REPLY, Message, printable, properties_of_new_command
from worker.component import Component
from worker.consumer.builtin import BuiltinHandlers
from worker.consumer.recorder import Recorder
from worker.operations.letters import read_stored
from worker.runtime.exceptions import BrokerUnavailable, QueueMissing
from worker.runtime.showing import json_text

ON_THEIR_WAY = 1000  # commands that may wait for the broker's confirm at a time
SHOWN = 50  # dead letters, events or other commands that are told of a command
OF_LETTERS = "id", "died_at", "kind", "reason", "type"
FULL = "the broker refused it; the queue may be full"
ROUNDS = 5  # for a command that fails again each time that we would cancel it

Event = Message | OutgoingMessage  # as the broker or a table has it


class Draft(NamedTuple):
    """A command to be sent. `content`: what its body says. `line`: its place in the input."""

    type: str
    version: int
    command_id: str
    content: dict[str, Any]
    line: int = 1


def draft(
    codec: Codec, type: str, content: dict[str, Any], version: int = 1, typed: Collection[str] = ()
) -> Draft:
    """Return the command, with an id where it has none; raise `Undecodable` if it is no command.

    `typed`: fields that a person has typed as text. What the schema refuses as text is read as
    JSON: `quantity=3`, `paid=true`.
    """
    content = {codec.command_id_name(type, version): str(uuid4()), **content}
    try:
        command = codec.decode(type, content, version)
    except Undecodable as error:
        wrong = {name.partition(".")[0] for name in error.errors}
        if again := wrong & content.keys() & {*typed}:
            read = {name: json_or_text(content[name]) for name in again}
            return draft(codec, type, content | read, version, {*typed} - wrong)
        raise
    except Exception as error:  # the command's own class can raise anything
        raise Undecodable("invalid", f"The program can make no command of it: {error}") from error
    return Draft(type, version, str(command.command_id), content)


def json_or_text(text: str | bytes) -> Any:
    """Return what JSON says, and all else as text, which a schema refuses in words of its own."""
    try:
        return json.loads(text, parse_float=read_float, parse_constant=str)
    except (ValueError, RecursionError):
        return text if isinstance(text, str) else text.decode(errors="backslashreplace")


def is_of_interest(
    event: Event, types: Collection[str], aggregate: UUID | None, correlation: str | None
) -> bool:
    of_type = not types or event.type in types
    of_aggregate = aggregate is None or event.headers.get("aggregate-id") == str(aggregate)
    return of_type and of_aggregate and correlation in {None, event.correlation_id}


def content_of(event: Event) -> dict[str, Any]:
    return {
        "type": event.type,
        "message_id": event.message_id,
        "correlation_id": event.correlation_id,
        "headers": {printable(name): value for name, value in event.headers.items()},
        "body": json_or_text(event.body),
    }


def is_refusal(outcome: Message) -> bool:
    return outcome.type in {CommandRejected.__name__, CommandFailed.__name__}


@dataclass(eq=False)
class Sender:
    """Sends commands to one queue, many on their way at a time."""

    _broker: Broker
    _queue: str
    # Hears whether the broker has taken a command, in the order of sending.
    _settled: Callable[[Draft, bool], None]
    # Hears of the outcome, once; nobody is asked for any without it.
    _answered: Callable[[Draft, Message], None] | None = None

    def __post_init__(self) -> None:
        self.open: dict[str, Draft] = {}  # by id, those of which something is still to be heard
        self._on_their_way: deque[tuple[Draft, Sending]] = deque()
        self._user = self._broker.user
        self._is_known = False  # whether the broker takes what we send in this user's name
        self._publisher = self._opened()

    def _opened(self) -> Publisher:
        publisher = Publisher(self._broker)
        publisher.wait(lambda: publisher.ready)
        if self._answered:
            publisher.hear_replies(self._hear)
        return publisher

    def _hear(self, outcome: Message) -> None:
        command = self.open.pop(str(outcome.headers.get("causation-id")), None)
        if command and self._answered:
            self._answered(command, outcome)

    def send(self, command: Draft) -> None:
        """Hand a command over; raise `QueueMissing` once one was found to have no queue."""
        if self._publisher.pending >= ON_THEIR_WAY:
            self._publisher.wait(lambda: self._publisher.pending <= ON_THEIR_WAY // 2)
        self.open[command.command_id] = command
        sending = self._publish(command) if self._is_known else self._publish_first(command)
        self._on_their_way.append((command, sending))
        self._settle()

    def _publish(self, command: Draft) -> Sending:
        reply_to = DIRECT_REPLY if self._answered else None
        properties = properties_of_new_command(
            command.type, command.command_id, command.version, reply_to, self._user
        )
        body = json_text(command.content).encode()
        return self._publisher.publish("", self._queue, body, properties)

    def _publish_first(self, command: Draft) -> Sending:
        """Send without a user if the broker knows us by another name: a token may have one."""
        sending = self._publish(command)
        try:
            self._publisher.wait(lambda: not self._publisher.pending)
        except BrokerUnavailable as error:
            if error.code != PRECONDITION_FAILED or "user_id" not in str(error):
                raise
            self._user, self._publisher = None, self._opened()
            sending = self._publish(command)
        self._is_known = True
        return sending

    def finish(self) -> None:
        self._publisher.wait(lambda: not self._publisher.pending)
        self._settle()

    def step(self, seconds: float) -> None:
        self._broker.step(seconds)
        if self._publisher.error:
            raise self._publisher.error
        self._settle()

    def _settle(self) -> None:
        """Look at the first ones, as far as the broker has said something of them."""
        waiting = self._on_their_way
        while waiting and (waiting[0][1].confirmed or waiting[0][1].nacked):
            command, sending = waiting.popleft()
            if sending.returned:
                raise QueueMissing(
                    f"There is no queue {self._queue} on this broker. Is COMPONENT_NAME right,"
                    f" and has the worker been started, or `{program()} declare`?"
                )
            if sending.nacked or not self._answered:
                self.open.pop(command.command_id, None)
            self._settled(command, not sending.nacked)


def described(component: Component, row: WaitingRow) -> dict[str, Any]:
    """Return a waiting command as people look at it, with its type, and whose it is."""
    values = row._asdict()
    received = read_stored(component, values.pop("command"))
    # None where the schemas cannot read the command, or a list left out its body.
    aggregate_id = component.aggregate_id(received.command)
    return {"id": row.id, "type": received.message.type, "aggregate_id": aggregate_id, **values}


def why_left(row: WaitingRow | None) -> str:
    if row is None:
        return "does not wait (any more)"
    return "waits behind another command" if row.reason == TURN else "cannot be moved"


def cancel(component: Component, command_id: UUID) -> bool:
    """End a waiting command as failed, with a dead letter; False if it does not wait (any more).

    Who settles it first, this or a consumer that has the attempt, wins. A copy of the attempt that
    is in the queue is a duplicate from then on.
    """
    for _ in range(ROUNDS):
        with suppress(Collision):  # it has failed once more, or ended
            return bool(cancel_at_once(component, [command_id]))
    raise Collision(f"The command {command_id} is being settled again and again.")


def cancel_at_once(component: Component, ids: Sequence[UUID]) -> set[UUID]:
    """Cancel commands in one transaction; return those that were waiting."""
    ended = set()
    with component.unit_of_work() as unit:
        handlers = BuiltinHandlers(unit, component, Recorder(unit, component))
        unit.inbox.read(ids)
        for command_id in ids:
            with suppress(DomainError):
                handlers.cancel(command_id)
                ended.add(command_id)
        unit.commit()
    return ended
