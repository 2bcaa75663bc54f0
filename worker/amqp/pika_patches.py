import struct
from math import isfinite
from typing import Any

from pika import BasicProperties, data

# pika decodes properties while it reads frames, and closes the connection if that fails: for a time
# in milliseconds, say, or deeply nested tables. The broker would deliver such a message for ever.

# This replaces a value that cannot be decoded, or is the only header if none can.
UNREADABLE = "unreadable-headers"

# From 1.5 on, the functions that call each other are private, and are told how deep they are.
_PRIVATE = "_" if hasattr(data, "_decode_value") else ""
_TABLE, _VALUE = f"{_PRIVATE}decode_table", f"{_PRIVATE}decode_value"
_decode_table, _decode_value = getattr(data, _TABLE), getattr(data, _VALUE)
_decode_properties: Any = BasicProperties.decode
_FLOATS = {ord("f"): struct.Struct(">f"), ord("d"): struct.Struct(">d")}  # pika 1.4 cuts them


def tolerate_bad_headers() -> None:
    """Have pika put `UNREADABLE` in the place of what it cannot decode, and set `wire_bytes`."""
    setattr(data, _TABLE, _tolerant_decode_table)
    setattr(data, _VALUE, _tolerant_decode_value)
    BasicProperties.decode = _tolerant_decode  # type: ignore[method-assign]  # pika has no hook


def _tolerant_decode(self: BasicProperties, encoded: bytes, offset: int = 0) -> BasicProperties:
    try:
        _decode_properties(self, encoded, offset)
    except Exception:  # flags or lengths that do not fit what follows
        vars(self).update(vars(BasicProperties(headers={UNREADABLE: True})))
    self.wire_bytes = len(encoded)  # type: ignore[attr-defined]  # pika does not know it
    return self


def _tolerant_decode_table(encoded: bytes, offset: int, *depth: int) -> tuple[dict[Any, Any], int]:
    try:
        return _decode_table(encoded, offset, *depth)  # type: ignore[no-any-return]  # pika's
    except Exception:  # nobody can say where a value ends, so what follows is unknown too
        (size,) = struct.unpack_from(">I", encoded, offset)
        return {UNREADABLE: True}, offset + 4 + size


def _tolerant_decode_value(encoded: bytes, offset: int, *depth: int) -> tuple[Any, int]:
    """Return the value, or what stands in its place, and where it ends."""
    if form := _FLOATS.get(encoded[offset]):
        (number,) = form.unpack_from(encoded, offset + 1)
        value = number if number % 1 else int(number)
        return value if isfinite(value) else UNREADABLE, offset + 1 + form.size
    try:
        return _decode_value(encoded, offset, *depth)  # type: ignore[no-any-return]  # pika's
    except Exception:  # struct.error, RecursionError, pika's own: all the same here
        kind, start = encoded[offset : offset + 1], offset + 1
    if kind == b"T":  # Some senders write milliseconds, which are no date, but a number.
        return struct.unpack_from(">q", encoded, start)[0], start + 8
    if kind not in (b"A", b"F"):
        raise ValueError(kind)
    return UNREADABLE, start + 4 + int(struct.unpack_from(">I", encoded, start)[0])
