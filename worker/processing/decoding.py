"""Decodes a message into a command, or into the error that makes it a dead letter."""

import re
from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any, NamedTuple, Protocol
from uuid import UUID

from domain.ids import AggregateId
from domain.messages import Command, CommandID
from persistence.incoming.rows import IncomingRow
from persistence.stored_messages import StoredCommand
from persistence.waiting.kinds import WaitingCommand
from schemas.codec import MessageCodec, uuid_or_none
from schemas.defaults import has_all_fields, remove_unknown_fields
from schemas.digests import command_digest
from schemas.errors import Undecodable, UnknownFields
from schemas.json_body import parse_json_body
from worker.amqp import wire
from worker.amqp.wire import ReceivedMessage, message_from_stored_command
from worker.component import Component
from worker.definition.entry import Entry
from worker.processing.headers import describe_unsupported_content_type, read_schema_version
from worker.runtime.exceptions import as_failure
from worker.runtime.sentry import Scopes

# A body above the limit is refused. Up to this many times the limit, it is still parsed, so that
# the `CommandFailed` can name the command.
OVERSIZED_BODY_PARSE_LIMIT_FACTOR = 4
FAILURE_KIND_TOO_LARGE = "too-large"
FAILURE_KIND_UNKNOWN_TYPE = "unknown-type"
# The code and the kind of dead letter of a command that ends its processes.
FAILURE_KIND_CRASH = "crash"

# The beginning of an event that a component has published. It shows that a body is an event if the
# body is too large to be parsed.
_EVENT_BODY_PREFIX_PATTERN = re.compile(
    rb'\{\s*"event_id":\s*"[\w-]{36}",\s*"command_id":\s*(null|"[\w-]{36}")'
)


class SourceEvent(NamedTuple):
    """A foreign event that was translated, or that has failed to be.

    Attributes:
        message: The event, as its dead letter would hold it.
        digest: Its version, and the hash of its body.
        has_default_id: Its id is derived from the `message_id`, which a sender may reuse.
        stand_in_id: With a function `id`, the id of its dead letter if that function gives none.
    """

    message: ReceivedMessage
    digest: str
    has_default_id: bool
    stand_in_id: UUID | None


class DecodedMessage(NamedTuple):
    """A received message with its decoded command or decoding error; with neither, a stray event.

    Attributes:
        message: The message as it was published.
        command_id: Its id, if one could be found.
        digest: The hash of its content, by which a repeat is told from a reused id.
        command: The command, if the message is valid.
        error: An `Undecodable` if it is not, an exception that the project's classes raised, or
            `NotDecoded`.
        delivery_tag: The delivery tag, if it came from a queue.
        is_suspected_poison: It has returned to its queue so often that it may crash its consumer.
        row: Its row, if it came from the table of waiting commands.
        incoming: Its row, if an application has sent it in a transaction.
        has_random_id: It is a foreign event with `NO_ID`, so a repeat would not be recognized.
        event: The foreign event from which it was just made. A waiting command has none.
        sentry_scopes: Those in which the translation of its event has failed.
    """

    message: ReceivedMessage
    command_id: CommandID | None
    digest: str
    command: Command | None = None
    error: Exception | None = None
    delivery_tag: int = 0
    is_suspected_poison: bool = False
    row: WaitingCommand | None = None
    incoming: IncomingRow | None = None
    has_random_id: bool = False
    event: SourceEvent | None = None
    sentry_scopes: Scopes | None = None

    @property
    def is_event(self) -> bool:
        """Whether this is an event to ignore: a stray reply, or one that causes no command."""
        return self.command is None and self.error is None

    @property
    def crash_count(self) -> int:
        return self.row.crash_count if self.row else 0


MessageBatch = Sequence[DecodedMessage]


class NotDecoded(Exception):
    """The `error` of a stored command that the project's classes have not seen."""


def undecoded_row(row: WaitingCommand, command: StoredCommand) -> DecodedMessage:
    """Return a waiting command without running the project's code, which may end the process."""
    command_id = CommandID(row.command_id) if row.command_id else None
    message = message_from_stored_command(command)
    return DecodedMessage(message, command_id, "", error=NotDecoded(), row=row)


class MessageDecoder(Protocol):
    """Makes commands of the messages of one queue."""

    def decode(
        self, message: ReceivedMessage, delivery_tag: int = 0, is_suspected_poison: bool = False
    ) -> DecodedMessage:
        """Return a message with its command, or with the error of decoding it."""

    def describe_crashing_message(
        self, message: ReceivedMessage, delivery_tag: int = 0
    ) -> DecodedMessage:
        """Mark a message with a crash error, without decoding it."""


class CommandDecoder:
    """Decodes queue messages and stored rows into commands. Errors are returned, never raised."""

    def __init__(self, codec: MessageCodec, max_message_bytes: int) -> None:
        self._codec = codec
        self._max_bytes = max_message_bytes

    def decode(
        self, message: ReceivedMessage, delivery_tag: int = 0, is_suspected_poison: bool = False
    ) -> DecodedMessage:
        """Decode a message, and return it with its command or with the error of decoding it."""
        content: dict[str, Any] = {}
        content_digest = ""
        try:
            content = self._parse_body(message)
            content_digest = command_digest(message.type or "", content)
            command = self._decode_command(message, content)
        except BaseException as error:  # A project's schemas and classes can raise anything.
            fault = as_failure(error)
            faulty = _build_undecodable_message(
                message, content, content_digest, fault, self._command_id_field_name(message)
            )
            return faulty._replace(
                delivery_tag=delivery_tag, is_suspected_poison=is_suspected_poison
            )
        command_id = command.command_id
        return DecodedMessage(
            message, command_id, content_digest, command, None, delivery_tag, is_suspected_poison
        )

    def finish_decoding(self, stored: DecodedMessage) -> DecodedMessage:
        """Decode the result of `undecoded_row`. It keeps the row's id: the body may be damaged."""
        item = self.decode(stored.message)
        command_id = stored.command_id or item.command_id
        return DecodedMessage(
            item.message, command_id, item.digest, item.command, item.error, row=stored.row
        )

    def describe_crashing_message(
        self, message: ReceivedMessage, delivery_tag: int = 0
    ) -> DecodedMessage:
        """Mark a message with a crash error, without decoding it: that would kill the process."""
        content: dict[str, Any] = {}
        with suppress(Undecodable):
            content = self._parse_body(message)
        content_digest = command_digest(message.type or "", content) if content else ""
        fault = Undecodable(
            FAILURE_KIND_CRASH, "Decoding this message crashes or hangs the process."
        )
        return _build_undecodable_message(
            message, content, content_digest, fault, self._command_id_field_name(message)
        )._replace(delivery_tag=delivery_tag)

    def _parse_body(self, message: ReceivedMessage) -> dict[str, Any]:
        if message.is_stored and (content := message.callback_command):
            return content
        if is_too_large_to_parse(message, self._max_bytes):
            raise too_large_error(len(message.body), self._max_bytes)
        try:
            return parse_json_body(message.body)
        except Undecodable:
            if reason := describe_unsupported_content_type(message):  # which says more
                raise Undecodable("malformed", reason) from None
            raise

    def _decode_command(self, message: ReceivedMessage, content: dict[str, Any]) -> Command:
        if message.is_foreign_event:
            if message.callback_command:
                return self._codec.decode(message.type or "", content, 1)
            raise Undecodable("invalid", "It is a foreign event, and not a command.")
        if len(message.body) > self._max_bytes:
            raise too_large_error(len(message.body), self._max_bytes)
        if reason := describe_unsupported_content_type(message):
            raise Undecodable("malformed", reason)
        if not message.type:  # some senders put it into the body
            where = " A field 'type' in the body is not used." if "type" in content else ""
            reason = (
                f"The message has no type, nor a header of that name.{where} Set the AMQP property"
                " 'type'; from AMQP 1.0, the application property of that name."
            )
            raise Undecodable(FAILURE_KIND_UNKNOWN_TYPE, reason)
        version = read_schema_version(message.headers)
        if version is None:
            raise Undecodable(
                FAILURE_KIND_UNKNOWN_TYPE, "The schema-version is not an integer, such as 1."
            )
        if message.is_stored:
            return self._decode_stored(message.type, version, content, message)
        return self._codec.decode(message.type, content, version)

    def _decode_stored(
        self, type_: str, version: int, content: dict[str, Any], message: ReceivedMessage
    ) -> Command:
        """Decode a command that a newer release of the project may have stored with more fields."""
        try:
            return self._codec.decode(type_, content, version)
        except Undecodable as fault:
            if fault.kind != "invalid":
                raise
            schema = self._codec.command_schema(type_, version)
            unknown_paths = remove_unknown_fields(schema, content)
            if not unknown_paths:
                raise
            are_at_default = unknown_paths <= message.retry_headers.default_paths
            # If a known field is missing too, it may have been renamed, and its value be lost.
            if not (are_at_default and has_all_fields(schema, content)):
                raise UnknownFields(fault.kind, fault.reason, fault.errors) from None
        return self._codec.decode(type_, content, version)

    def _command_id_field_name(self, message: ReceivedMessage) -> str:
        """Return the name of `command_id` in the body; a schema can change it with `data_key`."""
        return self._codec.command_id_name(message.type or "", read_schema_version(message.headers))


def is_too_large_to_parse(message: ReceivedMessage, max_message_bytes: int) -> bool:
    """Tell whether a body must stay unread. Parsed JSON can take 25 times its size."""
    return len(message.body) > OVERSIZED_BODY_PARSE_LIMIT_FACTOR * max_message_bytes


def too_large_error(size: int, max_bytes: int) -> Undecodable:
    return Undecodable(FAILURE_KIND_TOO_LARGE, f"The body has {size} bytes, more than {max_bytes}.")


def may_be_known_to_another_release(fault: Undecodable) -> bool:
    """Tell whether a stored command fails because of an unknown type, version or field."""
    return fault.kind == FAILURE_KIND_UNKNOWN_TYPE or isinstance(fault, UnknownFields)


def _build_undecodable_message(
    message: ReceivedMessage,
    content: dict[str, Any],
    content_digest: str,
    error: Exception,
    id_name: str,
) -> DecodedMessage:
    """Build the `DecodedMessage` of a message that failed to decode: its error, id and digest."""
    content_digest = content_digest or sha256(message.body).hexdigest()
    if isinstance(error, Undecodable):
        # The traceback refers to the frames of the parser, and so to the whole message: the
        # reference cycle would keep it in memory.
        error.__cause__ = error.__context__ = error.__traceback__ = None
        beginning = None if content else _EVENT_BODY_PREFIX_PATTERN.match(message.body)
        ids = parse_json_body(beginning[0] + b"}") if beginning else content
        # It has the form of a component's event, which no command has.
        has_id = message.message_id is not None and ids.get("event_id") == message.message_id
        has_cause = ids.get("command_id") == message.headers.get(wire.CAUSATION_HEADER)
        if has_id and has_cause and message.app_id is not None:
            return DecodedMessage(message, None, content_digest)
    message_id = (message.message_id or "").removeprefix("urn:uuid:")  # from AMQP 1.0
    command_id = uuid_or_none(content.get(id_name)) or uuid_or_none(message_id)
    if command_id is None and not isinstance(error, Undecodable):  # without an id, no other attempt
        error = Undecodable("invalid", "The program could make no command of it.", bug=error)
    return DecodedMessage(message, command_id, content_digest, error=error)


# Reading a stored command without the project's code, which may end the process or hang.
# Such a command must still be listed, cancelled and replayed.


def inspect_message(component: Component, message: ReceivedMessage) -> DecodedMessage:
    """Decode a message as far as that runs no code of the project.

    A built-in command is decoded, and an unknown type or malformed JSON gives the usual error.
    A command or task of the project gets only its id and its digest, and the error `NotDecoded`.
    """
    decoder = CommandDecoder(component.codec, component.settings.max_message_bytes)
    if not _reaches_project_code(component, message):
        return decoder.decode(message)
    return decoder.describe_crashing_message(message)._replace(error=NotDecoded())


def aggregate_of_message_type(component: Component, message: ReceivedMessage) -> Entry | None:
    """Return the kind of aggregate that handles a message's type, without reading the body."""
    version = read_schema_version(message.command_headers)
    if version is None:
        return None
    return component.aggregate_for_type(message.type or "", version)


def aggregate_id_in_body(component: Component, message: ReceivedMessage) -> AggregateId | None:
    """Return the aggregate's id as the JSON of a command has it, or None if it has no valid one."""
    if content := message.callback_command:
        return component.aggregate_id_in_message(message.type or "", 1, content)
    version = read_schema_version(message.headers)
    if version is None or is_too_large_to_parse(message, component.settings.max_message_bytes):
        return None
    try:
        content = parse_json_body(message.body)
    except Undecodable:  # A body that is no JSON names no aggregate.
        return None
    return component.aggregate_id_in_message(message.type or "", version, content)


def _reaches_project_code(component: Component, message: ReceivedMessage) -> bool:
    """Tell whether decoding would pass a message to a schema or class of the project."""
    version = read_schema_version(message.headers)
    if version is None or message.is_foreign_event:
        return False
    command_class = component.codec.command_class(message.type or "", version)
    is_command = command_class in component.aggregate_by_command
    if not is_command and command_class not in component.handler_by_task:
        return False
    if is_too_large_to_parse(message, component.settings.max_message_bytes):
        return False
    try:
        parse_json_body(message.body)
    except Undecodable:
        return False
    return True
