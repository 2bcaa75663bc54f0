"""Patches pika, so that a malformed header cannot close the connection, and floats can be sent.

pika decodes properties while it reads frames, and closes the connection if that fails, as it does
for a timestamp in milliseconds or for deeply nested tables. The broker would then redeliver the
message forever.
"""

import struct
from contextvars import ContextVar
from datetime import UTC, datetime
from math import isfinite
from typing import Any

from pika import BasicProperties, data

from worker.amqp.wire import UNREADABLE_HEADER_MARKER

# From pika 1.5 on, the recursive decoders are private, and take the depth as a further argument.
_PIKA_DECODE_FUNCTION_PREFIX = "_" if hasattr(data, "_decode_value") else ""
_PIKA_DECODE_TABLE_FUNCTION_NAME = f"{_PIKA_DECODE_FUNCTION_PREFIX}decode_table"
_PIKA_DECODE_VALUE_FUNCTION_NAME = f"{_PIKA_DECODE_FUNCTION_PREFIX}decode_value"
_original_pika_decode_table = getattr(data, _PIKA_DECODE_TABLE_FUNCTION_NAME)
_original_pika_decode_value = getattr(data, _PIKA_DECODE_VALUE_FUNCTION_NAME)
_original_decode_properties: Any = BasicProperties.decode
_original_pika_encode_value: Any = data.encode_value

# Floats are decoded here, because pika 1.4 truncates them to integers.
_FLOAT_FORMAT_BY_TYPE_CODE = {ord("f"): struct.Struct(">f"), ord("d"): struct.Struct(">d")}
# So are these integers: pika 1.3 gets their signs wrong, and all versions use a subclass of `int`.
_INTEGER_FORMAT_BY_TYPE_CODE = {
    ord(code): struct.Struct(format)
    for code, format in {"b": ">b", "B": ">B", "l": ">q", "L": ">q"}.items()
}
_AMQP_TIMESTAMP_TYPE_CODE = b"T"
_ARRAY_AND_TABLE_TYPE_CODES = (b"A", b"F")

# Otherwise a whole number becomes an integer, and one that JSON lacks becomes a marker.
keeps_floats = ContextVar("keeps_floats", default=False)


def patch_pika_to_tolerate_bad_headers() -> None:
    """Patch pika to replace undecodable headers with a marker, instead of raising an error.

    Decoded properties also get the attribute `wire_bytes`, which has them as they have arrived.
    """
    setattr(data, _PIKA_DECODE_TABLE_FUNCTION_NAME, _tolerant_decode_amqp_table)
    setattr(data, _PIKA_DECODE_VALUE_FUNCTION_NAME, _tolerant_decode_amqp_value)
    BasicProperties.decode = _tolerant_decode_properties  # type: ignore[method-assign]  # no hook


def patch_pika_to_encode_floats() -> None:
    """Let pika before 1.5 send a float in a header. Later versions do that themselves."""
    if not _PIKA_DECODE_FUNCTION_PREFIX:
        data.encode_value = _encode_value_or_float


def _encode_value_or_float(pieces: list[bytes], value: Any) -> int:
    if not isinstance(value, float):
        return int(_original_pika_encode_value(pieces, value))
    pieces.append(struct.pack(">cd", b"d", value))
    return len(pieces[-1])


def _tolerant_decode_properties(
    self: BasicProperties, encoded: bytes, offset: int = 0
) -> BasicProperties:
    """Decode a message's AMQP properties; on failure, keep only a header that says so."""
    try:
        _original_decode_properties(self, encoded, offset)
    except Exception:  # The flags or the lengths do not match the data.
        vars(self).update(vars(BasicProperties(headers={UNREADABLE_HEADER_MARKER: True})))
    self.wire_bytes = encoded[offset:]  # type: ignore[attr-defined]  # not an attribute of pika's
    return self


def _tolerant_decode_amqp_table(
    encoded: bytes, offset: int, *depth: int
) -> tuple[dict[Any, Any], int]:
    """Decode an AMQP table, or return an "unreadable" placeholder; also return its end offset."""
    try:
        return _original_pika_decode_table(encoded, offset, *depth)  # type: ignore[no-any-return]
    except Exception:  # The end of a bad value is unknown, so the whole table is skipped.
        (size,) = struct.unpack_from(">I", encoded, offset)
        return {UNREADABLE_HEADER_MARKER: True}, offset + 4 + size


def _tolerant_decode_amqp_value(encoded: bytes, offset: int, *depth: int) -> tuple[Any, int]:
    """Decode an AMQP header value, or return an "unreadable" placeholder, with its end offset."""
    value_start = offset + 1
    float_format = _FLOAT_FORMAT_BY_TYPE_CODE.get(encoded[offset])
    if float_format:
        (number,) = float_format.unpack_from(encoded, value_start)
        return _read_float(number), value_start + float_format.size
    integer_format = _INTEGER_FORMAT_BY_TYPE_CODE.get(encoded[offset])
    if integer_format:
        (integer,) = integer_format.unpack_from(encoded, value_start)
        return integer, value_start + integer_format.size
    try:
        value, value_end = _original_pika_decode_value(encoded, offset, *depth)
    except Exception:  # `struct.error`, `RecursionError` or one of pika's exceptions
        return _skip_undecodable_value(encoded, offset)
    if type(value) is datetime:  # pika 1.3 gives it no time zone.
        value = value.replace(tzinfo=UTC)
    return value, value_end


def _read_float(number: float) -> object:
    if keeps_floats.get():
        return number
    if not isfinite(number):
        return UNREADABLE_HEADER_MARKER
    return int(number) if number.is_integer() else number


def _skip_undecodable_value(encoded: bytes, offset: int) -> tuple[Any, int]:
    value_start = offset + 1
    type_code = encoded[offset:value_start]
    if type_code == _AMQP_TIMESTAMP_TYPE_CODE:
        # Some senders write milliseconds, which are out of range for a date. Keep the number.
        (timestamp,) = struct.unpack_from(">q", encoded, value_start)
        return timestamp, value_start + 8
    if type_code not in _ARRAY_AND_TABLE_TYPE_CODES:
        raise ValueError(type_code)
    (size,) = struct.unpack_from(">I", encoded, value_start)
    return UNREADABLE_HEADER_MARKER, value_start + 4 + size
