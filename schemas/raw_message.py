"""A foreign message with its unparsed body."""

from collections.abc import Mapping
from dataclasses import dataclass, field, fields, is_dataclass
from functools import lru_cache
from typing import Any, TypeVar, cast, get_args, get_origin

from schemas.envelope import Envelope
from schemas.foreign_events import ForeignEventReader

T = TypeVar("T")

# Bounded, because a function may define its class anew in each call.
_reader_of = lru_cache(maxsize=256)(ForeignEventReader)


@dataclass(frozen=True, kw_only=True)
class RawMessage(Envelope):
    """An unparsed foreign message: an `Envelope` with its body.

    Let a subscription's function take it if the body is no JSON object, or if the body or a header
    tells which kind of message it is. Nothing is parsed or checked before, apart from the size.

    Attributes:
        body: The bytes as they were sent. They are in no `repr`.
        headers: As in an `Envelope`: JSON values, without those of the broker and those that begin
            with `retry-`. The functions of a `Callback` also get the latter, and `x-death`. They
            are in no `repr` either, since Celery repeats its body there.
        content_type: The property `content_type`.
        content_encoding: The property `content_encoding`. The body is not decompressed.
        reply_to: The property `reply_to`. No outcome is sent there.
        app_id: The property `app_id`.
        priority: The property `priority`.
        user_id: The property `user_id`, which the broker has checked.

    Example:
        ```python
        def translate(old: RawMessage) -> Pay:
            payment = old.read(Payment, old.body.decode("latin-1"))
            return Pay(order_id=payment.order_id)
        ```
    """

    headers: Mapping[str, Any] = field(default_factory=dict, hash=False, repr=False)
    body: bytes = field(default=b"", repr=False)
    content_type: str | None = None
    content_encoding: str | None = None
    reply_to: str | None = None
    app_id: str | None = None
    priority: int | None = None
    user_id: str | None = None

    def read(self, cls: type[T], body: bytes | str | None = None) -> T:
        """Read JSON as leniently and as exactly as `Subscription.read` does.

        Args:
            cls: A dataclass for an object, or `list[Class]` for an array of objects.
            body: The JSON, such as a decompressed body or a text inside it. By default `self.body`.

        Returns:
            An instance of the dataclass, or a list of them.

        Raises:
            Undecodable: The JSON does not fit. Unless the function catches this, the message
                becomes a dead letter that names the invalid fields.
            TypeError: `cls` is neither a dataclass with a JSON form nor a list of one.
        """
        document = _to_bytes(self.body if body is None else body)
        envelope = Envelope(**{each.name: getattr(self, each.name) for each in fields(Envelope)})
        if get_origin(cls) is list:
            reader = _reader_for(next(iter(get_args(cls)), cls))
            return cast(T, reader.read_array(document, envelope))
        return cast(T, _reader_for(cls).read(document, envelope))


def _reader_for(cls: object) -> ForeignEventReader[Any]:
    if not (isinstance(cls, type) and is_dataclass(cls)):
        raise TypeError(f"`read` takes a dataclass, or `list[…]` of one, and not {cls!r}.")
    return _reader_of(cls)


def _to_bytes(document: object) -> bytes:
    if isinstance(document, str):
        return document.encode(errors="surrogatepass")  # The parser names a lone surrogate.
    if isinstance(document, bytes | bytearray | memoryview):
        return bytes(document)
    raise TypeError(f"`read` takes JSON as text or bytes, and not as {type(document).__name__}.")
