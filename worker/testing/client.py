"""The `Client` of a scenario, which needs no broker."""

from dataclasses import replace
from uuid import uuid4

from persistence.outbox.reader import read_whole_outbox
from persistence.stored_messages import StoredCommand
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import ReceivedMessage, message_from_pika, message_from_stored_command
from worker.client.client import Client
from worker.client.encoding import CommandEncoder
from worker.client.remote import RemoteCommand, encode_remote
from worker.client.requests import Request
from worker.client.target import OwnComponent, own_target
from worker.client.transport import Transport
from worker.testing.timeline import ApplyCommand, Timeline

# A program catches these as errors of the client, and so would hide those of a handler.
_ERRORS_OF_CLIENT = (ValueError, TypeError, TimeoutError, PermissionError)


class ScenarioClient(Client):
    """Checks and encodes a command as `Client` does, and has a scenario apply it."""

    def __init__(self, timeline: Timeline, transport: Transport) -> None:
        component = timeline.component
        # Its rows are those of the program's real client, which knows no name for tests.
        settings = replace(component.settings, component_name=timeline.project_name)
        encoder = CommandEncoder(component.definition, component.codec, settings.max_message_bytes)
        target = own_target(OwnComponent(settings, encoder))
        self._get_target = lambda: target
        self._transport = transport
        self._is_closed = False

    def close(self) -> None:
        self._is_closed = True

    def _encode(self, command: object) -> CommandMessage:
        # It also stands for the `Client(queue=…)` of a program that asks this component.
        if isinstance(command, RemoteCommand):
            return encode_remote(command)
        return super()._encode(command)

    def _transport_for(self, command: object) -> Transport:
        self._require_open()
        return self._transport


class ScenarioTransport(Transport):
    """Has a scenario apply a command at once, where a client would publish it."""

    def __init__(self, timeline: Timeline, apply: ApplyCommand) -> None:
        self._timeline = timeline
        self._apply = apply

    def perform(self, request: Request) -> None:
        command = request.message
        reply_to = f"replies.{uuid4()}" if request.wants_outcome else None
        message = message_from_pika(command.properties(reply_to), command.body)
        try:
            with self._timeline.running():
                if request.wants_outcome:
                    self._timeline.apply_incoming(self._apply)
                self._apply(self._timeline.decoder.decode(message))
        except _ERRORS_OF_CLIENT as error:
            raise AssertionError(f"Applying {command.type} has raised {error!r}.") from error
        if reply_to:
            request.reply = self._read_reply(reply_to)

    def _read_reply(self, queue: str) -> ReceivedMessage:
        for row in read_whole_outbox(self._timeline.component.database):
            if row.reply_to == queue:
                properties = {"type": row.message.type, "headers": row.headers}
                return message_from_stored_command(
                    StoredCommand(row.message.body.encode(), properties)
                )
        raise TimeoutError("The command waits for its `deliver_at`, which only `advance` reaches.")
