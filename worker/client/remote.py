"""`RemoteCommand`, a command for a component whose classes the program does not have."""

import json
from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass, is_dataclass
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID, uuid4, uuid5

from domain.durations import format_iso_duration
from domain.ids import is_derived_command_id
from domain.messages import Command
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import MAX_AMQP_PROPERTY_BYTES
from worker.runtime.showing import to_json_value

# Other components keep the ids that come of it, so it must never change.
_ID_NAMESPACE = UUID("6f0c1b0e-5a4d-4c55-9c53-2d7b8f1e9a31")
_MAX_VERSION = 2**31 - 1


@dataclass(frozen=True, init=False)
class RemoteCommand:
    """A command for another component, which `Client(queue=…)` sends.

    Only that component checks the fields. If they do not fit, the outcome has `Result.FAILED`.
    Its schema must not rename `command_id`.

    Args:
        type: The public name of the command, such as `ticket.Create`.
        body: Its fields, as a mapping or a dataclass. Besides the values of JSON, they may hold
            UUIDs, decimals, dates, times, durations, enumerations, sets and dataclasses. A
            dataclass gives the Python names of its fields, whatever its `Meta` says.
        version: The version of its schema.
        command_id: By default the `command_id` in the body, or else a new one. In a task, derive
            it from the task's id: every attempt then sends the same command. The id of a task or a
            follow-up has a form that senders may not use, and is turned into an ordinary id, always
            the same.

    Raises:
        TypeError: An argument has the wrong type.
        ValueError: `type` or `version` is invalid, or the body has another `command_id`.

    Example:
        ```python
        # Once the id is in use, never change it.
        command_id = uuid5(task.command_id, "shop.create-ticket")
        create = RemoteCommand("ticket.Create", {"ticket_id": 7}, command_id=command_id)
        outcome = Client(queue="kitchen.commands").call(create)
        ```
    """

    type: str
    body: Mapping[str, Any]
    _: KW_ONLY
    version: int
    command_id: UUID

    def __init__(
        self, type: str, body: object, *, version: int = 1, command_id: UUID | None = None
    ) -> None:
        _check_type(type)
        _check_version(version)
        fields = _fields_of(body)
        id_in_body = fields.pop("command_id", None)
        if isinstance(body, Command) and command_id is not None:
            id_in_body = None  # Such a class makes one up.
        # The class is frozen.
        vars(self).update(
            type=type, body=fields, version=version, command_id=_choose_id(command_id, id_in_body)
        )

    def __hash__(self) -> int:
        return hash(self.command_id)


def encode_remote(command: RemoteCommand) -> CommandMessage:
    """Build the message of a remote command. Raises `ValueError` if JSON cannot carry a value."""
    content = {"command_id": command.command_id, **command.body}
    try:
        text = json.dumps(
            content, ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_to_json
        )
        body = text.encode()
        parse_json_body(body)  # The keys 1 and "1" have become the same.
    except (TypeError, ValueError, RecursionError, Undecodable) as error:
        raise ValueError(f"{command.type} cannot be sent: {error}") from error
    return CommandMessage(command.type, int(command.version), str(command.command_id), body)


def _to_json(value: object) -> object:
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Decimal):
        return format(value, "f")
    if isinstance(value, timedelta):
        return format_iso_duration(value)
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, Enum | date | time | set | frozenset) or _is_dataclass_object(value):
        return to_json_value(value)
    raise TypeError(f"JSON has no form for a value of the class {type(value).__name__}.")


def _is_dataclass_object(value: object) -> bool:
    return is_dataclass(value) and not isinstance(value, type)


def _fields_of(body: object) -> dict[str, Any]:
    if isinstance(body, Mapping):
        return dict(body)
    if _is_dataclass_object(body):
        return dict(to_json_value(body))
    raise TypeError(f"body must be a mapping or a dataclass object, not {type(body).__name__}.")


def _choose_id(given: object, in_body: object) -> UUID:
    ids = {_parse_id(each) for each in (given, in_body) if each is not None}
    if len(ids) > 1:
        raise ValueError("The body has another command_id than the argument. Give only one.")
    command_id = ids.pop() if ids else uuid4()
    if is_derived_command_id(command_id):
        return uuid5(_ID_NAMESPACE, str(command_id))
    return command_id


def _parse_id(value: object) -> UUID:
    if not isinstance(value, UUID | str):
        raise TypeError(f"command_id must be a UUID, not {type(value).__name__}.")
    try:
        return UUID(str(value))
    except ValueError:
        raise ValueError(f"command_id must be a UUID, not {value!r}.") from None


def _check_type(name: object) -> None:
    if not isinstance(name, str):
        raise TypeError(f"type must be a str, such as 'ticket.Create', not {type(name).__name__}.")
    if not name.isprintable() or not 1 <= len(name.encode()) <= MAX_AMQP_PROPERTY_BYTES:
        raise ValueError(f"type must be 1 to {MAX_AMQP_PROPERTY_BYTES} bytes of printable text.")


def _check_version(version: object) -> None:
    if not isinstance(version, int) or isinstance(version, bool):
        raise TypeError(f"version must be an int, not {type(version).__name__}.")
    if not 1 <= version <= _MAX_VERSION:
        raise ValueError(f"version must be between 1 and {_MAX_VERSION}.")
