"""Checks a command object and the options of a call, and converts them to a message."""

from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from uuid import UUID

from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from domain.ids import is_derived_command_id
from domain.messages import Command, InternalCommand
from schemas.codec import MessageCodec
from schemas.json_body import parse_json_body
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import (
    EXPECTED_VERSION_HEADER,
    MAX_AMQP_PROPERTY_BYTES,
    checked_sender_headers,
    to_storable_text,
)
from worker.client.remote import RemoteCommand
from worker.definition.component import ComponentDefinition
from worker.processing.follow_ups import find_changed_field
from worker.processing.headers import DELIVER_AT_HEADER
from worker.processing.ownership import routing_key_of
from worker.runtime.project import aggregates_module_name, wrong_component_hint

MAX_AGGREGATE_VERSION = 2**63 - 1
MILLISECOND = timedelta(milliseconds=1)
# For a longer one, RabbitMQ closes the channel, which all callers share.
MAX_EXPIRATION = timedelta(days=3650)

_W3C_PROPAGATOR = TraceContextTextMapPropagator()


class CommandEncoder:
    """Converts commands to messages, and refuses any that the worker would not read as they are.

    Args:
        definition: The parts of the component.
        codec: The component's codec.
        max_message_bytes: The size of the largest body that the worker accepts.
    """

    def __init__(
        self, definition: ComponentDefinition, codec: MessageCodec, max_message_bytes: int
    ) -> None:
        self._aggregate_by_command = definition.aggregate_by_command
        self._codec = codec
        self._max_message_bytes = max_message_bytes
        self._module_name = aggregates_module_name()
        self._wrong_component_hint = wrong_component_hint()

    def encode(self, command: object) -> CommandMessage:
        """Build the message of a command.

        Raises:
            TypeError: Senders cannot send this object.
            ValueError: A field has a value that the message cannot carry.
        """
        checked = self._checked_class(command)
        _check_command_id(checked)
        return self._encode_exactly(checked)

    def _checked_class(self, command: object) -> Command:
        if isinstance(command, type):
            raise TypeError(f"Expected a command object, but got the class {command.__name__}.")
        if isinstance(command, RemoteCommand):
            raise TypeError("A RemoteCommand is for another component: use `Client(queue=…)`.")
        name = type(command).__qualname__
        if not isinstance(command, Command):
            raise TypeError(f"Expected a command, but got an object of the class {name}.")
        if isinstance(command, InternalCommand):
            raise TypeError(
                f"{name} is an internal command: only the component itself sends it."
                " Send the command that causes it."
            )
        try:
            self._codec.type_of(command)
        except KeyError:
            raise TypeError(
                f"{type(command).__module__}.{name} is not a command of the component in"
                f" {self._module_name}.{self._wrong_component_hint}"
            ) from None
        return command

    def _encode_exactly(self, command: Command) -> CommandMessage:
        """Encode a command, and check that the worker will read the same values from the body."""
        name = type(command).__qualname__
        try:
            message_type, version, text = self._codec.encode_with_id(command, command.command_id)
            body = text.encode()
            read_back = self._codec.decode(message_type, parse_json_body(body), version)
        except Exception as error:  # A project's fields and hooks can raise anything.
            raise ValueError(f"{name} cannot be sent: {error}") from error
        changed_field = find_changed_field(command, read_back)
        if changed_field:
            raise ValueError(
                f"{name} cannot be sent: its message loses or changes the value of"
                f" `{changed_field}`. Check the type of that value, and the command's schema."
            )
        if len(body) > self._max_message_bytes:
            raise ValueError(
                f"{name} cannot be sent: its body has {len(body)} bytes, and MAX_MESSAGE_BYTES"
                f" is {self._max_message_bytes}."
            )
        key = routing_key_of(read_back, self._aggregate_by_command)
        return CommandMessage(message_type, version, str(command.command_id), body, routing_key=key)


def with_options(
    message: CommandMessage,
    expected_version: int | None,
    deliver_at: datetime | None,
    correlation_id: str | None,
    own_headers: Mapping[str, str | int] | None,
) -> CommandMessage:
    """Add the options of a call to a message, and the trace context of the caller.

    Raises:
        TypeError: An option has the wrong type.
        ValueError: An option has a value that the message cannot carry.
    """
    headers = checked_sender_headers(own_headers)
    if expected_version is not None:
        _check_expected_version(expected_version)
        headers[EXPECTED_VERSION_HEADER] = int(expected_version)
    if deliver_at is not None:
        headers[DELIVER_AT_HEADER] = _format_deliver_at(deliver_at)
    if correlation_id is not None:
        _check_correlation_id(correlation_id)
    _W3C_PROPAGATOR.inject(headers)
    return message._replace(headers=headers, correlation_id=correlation_id)


def with_expiration(
    message: CommandMessage, expiration: object, deliver_at: datetime | None, connection: object
) -> CommandMessage:
    """Add the time that a message may wait in the queue, if the call has one.

    Raises:
        TypeError: It is no `timedelta`.
        ValueError: It is out of range, or the command would wait in the database.
    """
    if expiration is None:
        return message
    if not isinstance(expiration, timedelta):
        raise TypeError(f"expiration must be a timedelta, not {type(expiration).__name__}.")
    if not MILLISECOND <= expiration <= MAX_EXPIRATION:
        raise ValueError(
            f"expiration must be between 1 millisecond and {MAX_EXPIRATION.days} days, not"
            f" {expiration.total_seconds():g} s. For no limit, pass None."
        )
    if deliver_at is not None or connection is not None:
        other = "connection" if deliver_at is None else "deliver_at"
        raise ValueError(
            f"expiration cannot be combined with {other}: such a command waits in the database,"
            " where nothing expires. Let its handler check a field with the latest time instead."
        )
    return message._replace(expiration_milliseconds=expiration // MILLISECOND)


def _check_command_id(command: Command) -> None:
    command_id: object = command.command_id
    if not isinstance(command_id, UUID):
        raise TypeError(f"command_id must be a UUID, not {type(command_id).__name__}.")
    if is_derived_command_id(command_id):
        raise ValueError(
            f"The command_id {command_id} has the form that is reserved for follow-ups."
            " Use another UUID."
        )


def _check_expected_version(version: object) -> None:
    if not isinstance(version, int) or isinstance(version, bool):
        raise TypeError(f"expected_version must be an int, not {type(version).__name__}.")
    if not 0 <= version <= MAX_AGGREGATE_VERSION:
        raise ValueError(f"expected_version must be between 0 and {MAX_AGGREGATE_VERSION}.")


def _format_deliver_at(deliver_at: object) -> str:
    if not isinstance(deliver_at, datetime):
        raise TypeError(f"deliver_at must be a datetime, not {type(deliver_at).__name__}.")
    if deliver_at.utcoffset() is None:
        raise ValueError("deliver_at must have a time zone, as datetime.now(UTC) has.")
    return deliver_at.astimezone(UTC).isoformat()


def _check_correlation_id(correlation_id: object) -> None:
    if not isinstance(correlation_id, str):
        raise TypeError(f"correlation_id must be a str, not {type(correlation_id).__name__}.")
    text = str.__str__(correlation_id)  # It may be an enum.
    storable = to_storable_text(text, MAX_AMQP_PROPERTY_BYTES)
    if not text or storable != text:
        raise ValueError(
            f"correlation_id must be 1 to {MAX_AMQP_PROPERTY_BYTES} bytes of text without NUL."
        )
