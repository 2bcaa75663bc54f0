"""Encodes the follow-ups of a command, and stores them as waiting commands."""

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import fields, is_dataclass
from datetime import UTC, datetime
from enum import Enum
from functools import cache
from itertools import chain
from typing import Any, NamedTuple
from uuid import UUID

from domain.follow_ups import MAX_FOLLOW_UPS_PER_COMMAND, FollowUp
from domain.ids import derive_command_id, ordering_key_uuid
from domain.messages import Command, InternalCommand, RunSchedule, Task
from domain.plain_errors import plain_error
from persistence.batches.batch import Batch
from persistence.inbox.encoding import Subject
from persistence.inbox.results import RETRYING
from persistence.inbox.store import InboxEntry
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP, RetryHeaders, encode_headers
from persistence.waiting.kinds import (
    CommandAttempt,
    FromCommand,
    FromEvent,
    NewWaitingCommand,
    Origin,
)
from schemas.base import CommandSchema
from schemas.defaults import content_without_defaults, paths_at_default
from schemas.digests import command_digest
from schemas.json_body import parse_json_body
from worker.amqp import wire
from worker.amqp.wire import select_correlation_headers
from worker.component import Component
from worker.processing.decoding import DecodedMessage, too_large_error
from worker.processing.headers import DELIVER_AT_HEADER, valid_trace_headers
from worker.processing.ownership import require_own_commands
from worker.processing.subjects import (
    only_named_subject,
    subject_of_command,
    values_in_task_content,
)
from worker.runtime.exceptions import as_failure

FIRST_ATTEMPT = CommandAttempt(number=1, first=1, history=[])
# The component replaces the id, and a schema need not have a field for the timestamp.
_FIELDS_NOT_COMPARED = frozenset(field.name for field in fields(Command))
_MISSING = object()

# The path of a part, its original value, and the value that was read back.
_PartToCompare = tuple[str, Any, Any]


class InvalidFollowUp(Exception):
    """A follow-up cannot be stored, so the attempt of the command that caused it fails."""


class EncodedFollowUp(NamedTuple):
    """A follow-up that is ready to be stored as a waiting command.

    Attributes:
        command: The command as it was read back from its message, with its derived id.
        command_id: That id.
        digest: The hash of its content, for the inbox.
        message: Its body and properties.
        due_at: The time from which it can be applied.
        subject: The aggregate that it is for, or that a task names.
    """

    command: Command
    command_id: UUID
    digest: str
    message: StoredCommand
    due_at: datetime
    subject: Subject | None = None


class _OwnCommand(NamedTuple):
    """A command that the component sends itself: as stored, as parsed JSON, and as read back."""

    message: StoredCommand
    content: dict[str, Any]
    digest: str
    command: Command


class FollowUpEncoder:
    """Turns follow-ups into messages, and checks that each can be read back. Stores nothing."""

    def __init__(self, component: Component) -> None:
        self._component = component
        self._settings = component.settings

    def encode(
        self,
        follow_ups: Sequence[FollowUp],
        cause: Command,
        message: wire.ReceivedMessage,
        now: datetime,
        by_reaction: Mapping[str, Sequence[FollowUp]] | None = None,
    ) -> list[EncodedFollowUp]:
        """Encode all follow-ups of one command, in their order.

        Args:
            follow_ups: The follow-ups that the handler has returned.
            cause: The command, task or run of a schedule that has caused them.
            message: The message of that command.
            now: The time at which that command is applied, by the database's clock.
            by_reaction: The results of the reactions to its events, by their names. They come last.

        Raises:
            InvalidFollowUp: There are too many, or one cannot be encoded and read back.
            WrongShard: One names an aggregate of another shard.
        """
        commands = [follow_up.command for follow_up in follow_ups]
        if by_reaction:
            follow_ups = [*follow_ups, *chain.from_iterable(by_reaction.values())]
        if len(follow_ups) > MAX_FOLLOW_UPS_PER_COMMAND:
            raise InvalidFollowUp(
                f"The command has {len(follow_ups):,} follow-ups; the limit is"
                f" {MAX_FOLLOW_UPS_PER_COMMAND:,}. Let a follow-up schedule the rest."
            )
        for follow_up in follow_ups:
            self._require_handler(follow_up.command, "follow-up")
        scope = self._scope_of_ids(cause, message)
        ids = self._derive_ids(commands, cause, scope)
        if by_reaction:
            ids = chain(ids, self._derive_ids_of_reactions(by_reaction, scope))
        encoded = [
            self._encode_one(follow_up, command_id, cause.command_id, message, now)
            for follow_up, command_id in zip(follow_ups, ids, strict=True)
        ]
        require_own_commands(self._component, cause, (each.command for each in encoded))
        return encoded

    def encode_command(
        self,
        command: Command,
        command_id: UUID,
        cause: wire.ReceivedMessage,
        origin: Origin,
        correlation_id: str,
    ) -> DecodedMessage:
        """Build the message of a command that was made of a foreign event, and read it back.

        Args:
            command: The command. Its own `command_id` is not used.
            command_id: The derived id.
            cause: The message whose correlation headers and trace the command inherits.
            origin: Where the command comes from.
            correlation_id: The correlation id of the message.

        Raises:
            InvalidFollowUp: The command is unknown, or cannot be encoded and read back.
        """
        self._require_handler(command, "command")
        own = self._encode_and_read_back(command, command_id, cause, origin, correlation_id)
        message = wire.message_from_stored_command(own.message)
        return DecodedMessage(message, own.command.command_id, own.digest, own.command)

    def _encode_and_read_back(
        self,
        command: Command,
        command_id: UUID,
        cause: wire.ReceivedMessage,
        origin: Origin,
        correlation_id: str,
    ) -> _OwnCommand:
        codec = self._component.codec
        name = _describe(command, "command" if isinstance(origin, FromEvent) else "follow-up")
        try:
            type_, version, text = codec.encode_with_id(command, command_id)
        except Exception as error:  # A project's fields and hooks can raise anything.
            raise InvalidFollowUp(f"{name} cannot be encoded: {plain_error(error)}") from error
        body = text.encode()
        try:
            if len(body) > self._settings.max_message_bytes:
                raise too_large_error(len(body), self._settings.max_message_bytes)
            content = parse_json_body(body)
            read_back = codec.decode(type_, content, version)
            digest = command_digest(type_, content)
        except BaseException as error:  # A project's classes can raise anything, or try to exit.
            failure = as_failure(error)
            raise InvalidFollowUp(f"{name} cannot be read back: {failure}") from failure
        _require_unchanged(command, command_id, read_back, name)

        message_id = str(command_id)
        headers = self._inherited_headers(cause, type_, message_id)
        headers |= encode_headers(origin=origin)
        if isinstance(origin, FromEvent) and (caller := cause.retry_headers.published_reply_to):
            headers |= encode_headers(published_reply_to=caller)
        schema = codec.newest_schema(command)
        headers |= _headers_of_schema(schema)
        headers |= _header_of_defaults(schema, content)
        if isinstance(read_back, Task):
            headers |= header_of_ordering_key(read_back)
        properties = {
            "type": type_,
            "message_id": message_id,
            "correlation_id": correlation_id,
            "headers": headers,
        }
        return _OwnCommand(StoredCommand(body, properties), content, digest, read_back)

    def _scope_of_ids(self, cause: Command, message: wire.ReceivedMessage) -> Sequence[object]:
        """Return what the ids of a command's follow-ups have in common, and no other component."""
        if isinstance(cause, RunSchedule):  # A run has the same id on every shard.
            return [cause.command_id, self._settings.component_name]
        if isinstance(message.origin, FromEvent):  # An event has the same id in every subscriber.
            return [cause.command_id, self._settings.project_name]
        return [cause.command_id]

    def _derive_ids(
        self, commands: Sequence[Command], cause: Command, scope: Sequence[object]
    ) -> Iterator[UUID]:
        """Yield the id of each follow-up. The rules must not change: other systems keep the ids."""
        is_run = isinstance(cause, RunSchedule)
        # These return what they find, such as a task for each account, so positions can shift.
        may_shift = is_run or isinstance(cause, Task)
        repeated_classes = _repeated_classes(commands) if may_shift else ()
        count_by_content: dict[tuple[str, str], int] = {}
        for position, command in enumerate(commands):
            type_ = self._component.codec.type_of(command)
            if type(command) in repeated_classes:
                content = self._content_as_text(command)
                equal_count = count_by_content.get((type_, content), 0)
                yield derive_command_id(*scope, type_, content, equal_count)
                count_by_content[type_, content] = equal_count + 1
            elif is_run:
                yield derive_command_id(*scope, type_)
            else:
                yield derive_command_id(*scope, type_, position)

    def _derive_ids_of_reactions(
        self, by_reaction: Mapping[str, Sequence[FollowUp]], scope: Sequence[object]
    ) -> Iterator[UUID]:
        """Count positions within each reaction, so that a new one changes no other id."""
        for name, follow_ups in by_reaction.items():
            for position, follow_up in enumerate(follow_ups):
                type_ = self._component.codec.type_of(follow_up.command)
                yield derive_command_id(*scope, "reaction", name, type_, position)

    def _content_as_text(self, command: Command) -> str:
        schema = self._component.codec.newest_schema(command)
        try:
            content = content_without_defaults(schema, command)
        except Exception as error:  # A project's fields and hooks can raise anything.
            raise InvalidFollowUp(
                f"{_describe(command)} cannot be encoded: {plain_error(error)}"
            ) from error
        return json.dumps(content, sort_keys=True, separators=(",", ":"))

    def _encode_one(
        self,
        follow_up: FollowUp,
        command_id: UUID,
        cause_id: UUID,
        cause: wire.ReceivedMessage,
        now: datetime,
    ) -> EncodedFollowUp:
        command = follow_up.command
        due_at = _storable_due_time(follow_up, now)
        if due_at is None:
            raise InvalidFollowUp(
                f"{_describe(command)} must be due before {NEVER_DUE_TIMESTAMP:%Y}."
            )
        origin = FromCommand(cause_id)
        correlation_id = cause.correlation_id or str(cause_id)
        own = self._encode_and_read_back(command, command_id, cause, origin, correlation_id)
        component = self._component
        if isinstance(own.command, Task):
            _refuse_delay_with_key(follow_up, own.message)
            values = values_in_task_content(component, own.message.properties["type"], own.content)
            subject = only_named_subject(component, values)
        else:
            subject = subject_of_command(component, own.command)
        return EncodedFollowUp(own.command, command_id, own.digest, own.message, due_at, subject)

    def _require_handler(self, command: Command, noun: str) -> None:
        if isinstance(command, Task):
            if type(command) not in self._component.handler_by_task:
                raise InvalidFollowUp(
                    f"{_describe(command, noun)} is not a task of any class in TASK_HANDLERS."
                )
        elif self._component.aggregate_for(command) is None:
            raise InvalidFollowUp(
                f"{_describe(command, noun)} is not a command of any aggregate in AGGREGATES."
                " Nor has any entry of SERVICES a method for it."
            )

    def _inherited_headers(
        self, cause: wire.ReceivedMessage, type_: str, message_id: str
    ) -> dict[str, Any]:
        """Return the correlation headers and the trace context that a follow-up inherits."""
        headers = select_correlation_headers(cause.headers, self._settings.correlation_headers)
        # `CORRELATION_HEADERS` may name these, but they apply to the cause alone.
        headers.pop(wire.EXPECTED_VERSION_HEADER, None)
        headers.pop(DELIVER_AT_HEADER, None)
        headers |= valid_trace_headers(cause.headers)
        tracing = self._component.tracing
        if tracing.is_enabled:
            queue = self._settings.command_queue
            headers |= tracing.trace_outgoing_message(queue, type_, message_id)
        return headers


@cache
def _headers_of_schema(schema: CommandSchema) -> dict[str, Any]:
    """Return the headers that all new stored commands of one class have."""
    headers: dict[str, Any] = {wire.SCHEMA_VERSION_HEADER: schema.version}
    headers |= encode_headers(is_internal=issubclass(schema.message, InternalCommand))
    return headers | encode_headers(attempt=FIRST_ATTEMPT)


def _header_of_defaults(schema: CommandSchema, content: dict[str, Any]) -> dict[str, Any]:
    """List the fields that an older release may ignore, since no value is lost with them."""
    paths = paths_at_default(schema, content)
    if not paths:
        return {}
    text = json.dumps(paths, separators=(",", ":"))
    return encode_headers(default_paths=wire.to_storable_text(text, wire.MAX_DEFAULTS_HEADER_BYTES))


def header_of_ordering_key(task: Task) -> dict[str, Any]:
    """Return the header with the hash of a task's key, if it has one. Raises `InvalidFollowUp`."""
    try:
        key: object = task.ordering_key()
    except BaseException as error:  # A project's method can raise anything, or try to exit.
        failure = as_failure(error)
        raise InvalidFollowUp(
            f"{_describe(task, 'task')} has raised in `ordering_key`: {plain_error(failure)}"
        ) from failure
    if key is None:
        return {}
    if not isinstance(key, str):
        raise InvalidFollowUp(
            f"{_describe(task, 'task')} must return a text or None from `ordering_key`, not"
            f" {type(key).__name__}."
        )
    return encode_headers(ordering_key=str(ordering_key_uuid(key)))


def _refuse_delay_with_key(follow_up: FollowUp, message: StoredCommand) -> None:
    is_delayed = follow_up.after or follow_up.at
    if is_delayed and RetryHeaders(message.properties["headers"]).ordering_key:
        raise InvalidFollowUp(
            f"{_describe(follow_up.command, 'task')} has an ordering key, so it cannot have `after`"
            " or `at`: later tasks would wait for it. Delay a command that adds the task instead."
        )


def _require_unchanged(command: Command, command_id: UUID, read_back: Command, name: str) -> None:
    if read_back.command_id != command_id:
        raise InvalidFollowUp(f"{name} cannot be read back: it has another command_id then")
    changed_field = find_changed_field(command, read_back)
    if changed_field:
        raise InvalidFollowUp(
            f"{name} cannot be read back: its message loses or changes the value of"
            f" `{changed_field}`. Check the type of that value, and the command's schema."
        )


def _repeated_classes(commands: Sequence[Command]) -> set[type[Command]]:
    if len(commands) == 1:
        return set()
    return {cls for cls, count in Counter(map(type, commands)).items() if count > 1}


def _describe(command: Command, noun: str = "follow-up") -> str:
    return f"The {noun} {type(command).__qualname__}"


def _storable_due_time(follow_up: FollowUp, now: datetime) -> datetime | None:
    """Return the time at which a follow-up is due; None if it is too far away to be stored."""
    try:
        due_at = follow_up.due_at(now)
    except OverflowError:
        return None
    return due_at if due_at < NEVER_DUE_TIMESTAMP else None


def store_follow_ups(
    batch: Batch,
    component: Component,
    follow_ups: Sequence[EncodedFollowUp],
    subject: Subject | None,
) -> list[UUID]:
    """Store the follow-ups of a command with this subject, which tasks without one inherit.

    Return the ids of those that the history of that subject would not find by itself.
    """
    ids_elsewhere = []
    for follow_up in follow_ups:
        stored = follow_up if follow_up.subject else follow_up._replace(subject=subject)
        store_follow_up(batch, component, stored)
        if subject is None or stored.subject != subject:
            ids_elsewhere.append(follow_up.command_id)
    return ids_elsewhere


def store_follow_up(batch: Batch, component: Component, follow_up: EncodedFollowUp) -> None:
    """Add a follow-up to the inbox, and as a row that waits for its date or for a task process."""
    attempt = FIRST_ATTEMPT.number
    type_ = follow_up.message.properties["type"]
    batch.inbox.record(
        InboxEntry(
            follow_up.command_id,
            follow_up.digest,
            RETRYING,
            attempt,
            None,
            type_,
            follow_up.subject,
        )
    )
    new = NewWaitingCommand(follow_up.message, follow_up.command_id, attempt)
    if isinstance(follow_up.command, Task):
        batch.waiting.schedule_task(new, follow_up.due_at)
    else:
        batch.waiting.schedule(new, component.aggregate_uuid(follow_up.command), follow_up.due_at)


# Comparing a command with the one that was read back from its message


def find_changed_field(original: Command, read_back: Command) -> str | None:
    """Return the path of the first value that the message has lost or changed; None if none.

    A written schema can mark a field as `load_only`, or convert its value in a hook.
    """
    for name in _constructor_fields(original):
        if name not in _FIELDS_NOT_COMPARED:
            path = _find_change(name, getattr(original, name), getattr(read_back, name, _MISSING))
            if path:
                return path
    return None


def _constructor_fields(value: Any) -> list[str]:
    dataclass: Any = type(value)
    return _constructor_fields_of_class(dataclass)


@cache
def _constructor_fields_of_class(dataclass: Any) -> list[str]:
    return [field.name for field in fields(dataclass) if field.init]


def _first_changed_part(parts: Iterable[_PartToCompare]) -> str | None:
    for path, original, read_back in parts:
        changed_path = _find_change(path, original, read_back)
        if changed_path:
            return changed_path
    return None


def _find_change(path: str, original: Any, read_back: Any) -> str | None:
    """Return the path of the first difference within a value; None if there is none."""
    if original == read_back:
        return None
    parts = _pair_parts(path, original, read_back)
    if parts is not None:
        return _first_changed_part(parts)
    return None if _is_equivalent(original, read_back) else path


def _pair_parts(path: str, original: Any, read_back: Any) -> list[_PartToCompare] | None:
    """Pair the parts of two containers of the same shape; return None for any other values."""
    if is_dataclass(original) and type(original) is type(read_back):
        return [
            (f"{path}.{name}", getattr(original, name), getattr(read_back, name))
            for name in _constructor_fields(original)
        ]
    are_mappings = isinstance(original, Mapping) and isinstance(read_back, Mapping)
    if are_mappings and original.keys() == read_back.keys():
        # The path goes into logs, so it leaves out the key, which may be personal data.
        return [(f"{path}[...]", value, read_back[key]) for key, value in original.items()]
    are_lists = isinstance(original, list | tuple) and isinstance(read_back, list | tuple)
    if are_lists and len(original) == len(read_back):
        return [
            (f"{path}[{index}]", value, read_back[index]) for index, value in enumerate(original)
        ]
    return None


def _is_equivalent(original: Any, read_back: Any) -> bool:
    """Tell whether two values mean the same, although `==` says that they differ."""
    if isinstance(original, datetime) and isinstance(read_back, datetime):
        # In the hour that repeats when clocks go back, times of different zones are never equal.
        have_zones = original.tzinfo is not None and read_back.tzinfo is not None
        return have_zones and original.astimezone(UTC) == read_back.astimezone(UTC)
    if isinstance(original, Sequence | Set) and isinstance(read_back, Sequence | Set):
        is_one_a_set = isinstance(original, Set) != isinstance(read_back, Set)
        has_same_size = len(original) == len(read_back)
        return is_one_a_set and has_same_size and all(item in read_back for item in original)
    # Instances of a class without `__eq__` cannot be compared.
    original_class: Any = type(original)
    is_comparable = original_class.__eq__ is not object.__eq__ or isinstance(original, Enum)
    return original_class is type(read_back) and not is_comparable
