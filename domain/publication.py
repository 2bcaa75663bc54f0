"""A publication: an outgoing message in a format that another system has fixed."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from domain.json_values import copy_json_value
from domain.type_names import with_article

_TEXT_PROPERTIES = (
    *("type", "message_id", "correlation_id", "content_type", "content_encoding"),
    *("reply_to", "expiration"),
)
OPTIONAL_PROPERTIES = (*_TEXT_PROPERTIES, "priority")
MAX_NAME_BYTES = 255
MAX_HEADERS_BYTES = 128_000  # With the other properties, they must fit RabbitMQ's frame of 128 KiB.
MAX_HEADERS_DEPTH = 16
MAX_BODY_BYTES = 32 * 2**20  # The relay needs ten times as much memory, and events wait meanwhile.

_INTEGERS_OF_AMQP = range(-(2**63), 2**63)
_PREFIX_BYTES = 5  # of a text, a list or a table in AMQP: its type and its length
_MAX_NUMBER_BYTES = 9


@dataclass(frozen=True, slots=True, kw_only=True)
class Publication:
    """A message for subscribers that expect a fixed body, exchange, routing key or headers.

    Give it to `Change.then`, or return it from a reaction. It is stored if, and only if, the
    command is applied. It is published at least once, and in order for its aggregate and exchange.
    It is persistent, and has the component's name as `app_id` and the command's time as
    `timestamp`.

    Attributes:
        exchange: An entry of `PUBLICATION_EXCHANGES`; any other name fails the attempt. With `""`,
            it answers the caller that `routing_key` names, and may be lost or overtaken.
        routing_key: The routing key.
        body: A dictionary or a list, which is sent as JSON in UTF-8. Or the bytes to send. It may
            have 32 MiB, but RabbitMQ 4 takes only 16 by default.
        headers: Values of JSON, by their names. No header is added.
        type: The property `type`.
        message_id: By default a UUID that is derived from the command, and is the same in a repeat.
        correlation_id: By default that of the command, or else the command's id.
        content_type: By default `application/json`. Bytes get none.
        content_encoding: The property `content_encoding`. It does not change the body.
        reply_to: The property `reply_to`.
        expiration: The milliseconds that it may wait in a queue, as digits: `"60000"`.
        priority: The property `priority`, from 0 to 255.
        mandatory: Whether it becomes a dead letter if no queue takes it. Otherwise it is dropped,
            unless it has waited for a missing exchange. By default it is true, except for an answer
            and with the header `x-delay`: the plugin for delayed messages reports each as unrouted.

    Raises:
        TypeError: An attribute has the wrong type. That includes a `str` as the body.
        ValueError: AMQP or JSON cannot carry a value, or a header is named `CC` or `BCC`.

    Example:
        ```python
        body = {"walletId": wallet.id, "balance": wallet.balance}
        return self.done().then(Publication(exchange="bank", routing_key="booked", body=body))
        ```
    """

    exchange: str
    routing_key: str = ""
    body: Any
    headers: Mapping[str, Any] = field(default_factory=dict)
    type: str | None = None
    message_id: str | None = None
    correlation_id: str | None = None
    content_type: str | None = None
    content_encoding: str | None = None
    reply_to: str | None = None
    expiration: str | None = None
    priority: int | None = None
    mandatory: bool | None = None

    def __post_init__(self) -> None:
        given = [name for name in _TEXT_PROPERTIES if getattr(self, name) is not None]
        for name in ("exchange", "routing_key", *given):
            text = checked_name(getattr(self, name), f"The `{name}` of a publication")
            object.__setattr__(self, name, text)
        if self.expiration is not None and not re.fullmatch("[0-9]+", self.expiration):
            raise ValueError('The `expiration` of a publication must be digits, such as "60000".')
        if self.priority is not None and not _is_priority(self.priority):
            raise ValueError("The `priority` of a publication must be an integer from 0 to 255.")
        if not isinstance(self.mandatory, bool | None):
            raise TypeError("The `mandatory` of a publication must be True or False.")
        object.__setattr__(self, "body", _checked_body(self.body))
        object.__setattr__(self, "headers", checked_headers(self.headers))


def _is_priority(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and 0 <= value <= 255


def is_mandatory(publication: Publication) -> bool:
    """Return the `mandatory` of a publication, or its default."""
    if publication.mandatory is None:
        return needs_queue(publication.exchange, publication.headers)
    return publication.mandatory


def needs_queue(exchange: str, headers: object) -> bool:
    """Tell whether a publication that the broker returns would be missed, unless it says otherwise.

    A caller may be gone. And the plugin for delayed messages returns those that it delivers later.
    """
    is_delayed = isinstance(headers, Mapping) and "x-delay" in headers
    return bool(exchange) and not is_delayed


def encode_body(body: Any) -> bytes:
    """Return the bytes that are sent for the body of a publication, or raise `ValueError`."""
    encoded = body if isinstance(body, bytes) else _encode_json(body)
    if len(encoded) > MAX_BODY_BYTES:
        raise ValueError(f"The `body` of a publication exceeds {MAX_BODY_BYTES:,} bytes.")
    return encoded


def _encode_json(body: Any) -> bytes:
    try:
        return json.dumps(body, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()
    except UnicodeEncodeError:  # Its message would quote the text.
        raise ValueError("The `body` of a publication has half of a surrogate pair.") from None


def checked_name(value: object, subject: str) -> str:
    """Return a name as plain text, or raise an error about `subject` if AMQP cannot carry it."""
    if not isinstance(value, str):
        raise TypeError(f"{subject} must be a str, not {with_article(type(value))}.")
    if _count_text_bytes(value, subject) > MAX_NAME_BYTES:
        raise ValueError(f"{subject} has more than {MAX_NAME_BYTES} bytes.")
    return str.__str__(value)  # `str()` may give the name of an enumeration's member.


def checked_headers(headers: object) -> dict[str, Any]:
    """Return a copy of a publication's headers, or raise the errors of its constructor."""
    if not isinstance(headers, Mapping):
        raise TypeError("The `headers` of a publication must be a dictionary.")
    if not headers:
        return {}
    if "CC" in headers or "BCC" in headers:
        raise ValueError(
            "RabbitMQ takes the headers CC and BCC for further routing keys. Create a publication"
            " for each key instead."
        )
    try:
        copy: Any = copy_json_value(dict(headers))
    except ValueError as error:
        raise ValueError(f"The `headers` of a publication are no JSON: {error}.") from None
    if _count_header_bytes(copy) > MAX_HEADERS_BYTES:
        raise ValueError(f"The `headers` of a publication exceed {MAX_HEADERS_BYTES:,} bytes.")
    return dict(copy)


def _checked_body(body: object) -> Any:
    if isinstance(body, bytes):
        return encode_body(bytes(body))
    if not isinstance(body, dict | list):
        raise TypeError(
            "The `body` of a publication must be a dict, a list or bytes, not"
            f" {with_article(type(body))}. Leave out `json.dumps`, or pass `text.encode()`."
        )
    try:
        copy = copy_json_value(body)
    except ValueError as error:
        raise ValueError(
            f"The `body` of a publication is no JSON: {error}. Convert that value, or pass bytes."
        ) from None
    encode_body(copy)  # raises for a body that cannot be sent
    return copy


def _count_header_bytes(value: object, depth: int = 0) -> int:
    """Return an upper limit of a header's size in AMQP, or raise `ValueError` if it has none."""
    subject = "A header of a publication"
    if depth > MAX_HEADERS_DEPTH:
        raise ValueError(f"{subject} is nested more than {MAX_HEADERS_DEPTH} levels deep.")
    match value:
        case dict():
            names = [checked_name(name, "The name of a publication's header") for name in value]
            name_bytes = sum(1 + len(name.encode()) for name in names)
            return name_bytes + _count_header_bytes(list(value.values()), depth)
        case list():
            return _PREFIX_BYTES + sum(_count_header_bytes(item, depth + 1) for item in value)
        case str():
            return _PREFIX_BYTES + _count_text_bytes(value, subject)
        case int() if value not in _INTEGERS_OF_AMQP:
            raise ValueError(f"{subject} has an integer of more than 64 bits.")
    return _MAX_NUMBER_BYTES


def _count_text_bytes(text: str, subject: str) -> int:
    if "\0" in text:  # PostgreSQL cannot store it.
        raise ValueError(f"{subject} has the character NUL.")
    try:
        return len(text.encode())
    except UnicodeEncodeError:
        raise ValueError(f"{subject} has half of a surrogate pair.") from None
