"""Parses the body of a message as JSON, and serializes a message's content to JSON."""

import json
from codecs import BOM_UTF8
from json import JSONDecodeError
from types import NoneType
from typing import Any, NoReturn
from uuid import UUID

import orjson

from schemas.errors import Undecodable, too_deep
from schemas.fields.json_numbers import read_float


def _uuid_text(value: object) -> str:
    if isinstance(value, UUID):
        return str(value)
    raise TypeError(f"a {type(value).__name__} is not JSON")


_any = json.JSONEncoder(
    default=_uuid_text, separators=(",", ":"), ensure_ascii=False, allow_nan=False
).encode


def compact(content: dict[str, Any]) -> str:
    """Return the JSON text of what a schema has written; raise `ValueError` for NaN."""
    try:
        text = orjson.dumps(content).decode()
    except TypeError:  # an integer above 64 bits, say, which a field of an author's own may write
        return _any(content)
    if "null" in text and text.count("null") != [*content.values()].count(None):
        return _any(content)  # orjson writes null for NaN
    return text


def parse(body: bytes) -> dict[str, Any]:
    """Return the JSON object that the body is, or raise `Undecodable` of kind `malformed`."""
    body = body.removeprefix(BOM_UTF8)  # .NET and PowerShell put it there, and it says nothing
    try:
        value = _decode(body.decode())
    except JSONDecodeError as error:
        raise _malformed(body, f"is not JSON: {error}") from error
    except UnicodeDecodeError as error:
        byte = f"byte {error.start} is {body[error.start]:#04x}"
        raise _malformed(body, f"is not UTF-8: {byte}; send UTF-8") from error
    except RecursionError as error:
        raise too_deep() from error
    except ValueError as error:
        raise _malformed(body, "has a number of too many digits") from error
    if not isinstance(value, dict):
        kinds = {list: "array", str: "text (encoded twice?)", bool: "boolean", NoneType: "null"}
        kind = kinds.get(type(value), "number")
        raise _malformed(body, f"is a JSON {kind}, and not a JSON object")
    return value


def _malformed(body: bytes, what: str) -> Undecodable:
    """Return the fault, with more than `what` if the body is known to be something else."""
    known = (name for starts, name in _BEGINNINGS.items() if body.startswith(starts))
    what = next(known, what) if body else "is not JSON: it is empty"
    return Undecodable("malformed", f"The body {what}.")


def _refuse_constant(name: str) -> NoReturn:
    raise Undecodable("malformed", f"The body is not JSON: {name} is not a JSON value.")


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) != len(pairs):
        raise Undecodable("malformed", "The body has the same name twice in one object.")
    return result


_decode = json.JSONDecoder(
    parse_float=read_float, parse_constant=_refuse_constant, object_pairs_hook=_unique
).decode

# By its first bytes, the first that fit; no JSON object begins with any of them.
_BEGINNINGS: dict[bytes | tuple[bytes, ...], str] = {
    (b"\xff\xfe\0\0", b"\0\0\xfe\xff", b"{\0\0", b"\0\0\0{"): "is UTF-32: send UTF-8",
    (b"\xff\xfe", b"\xfe\xff", b"{\0", b"\0{"): "is UTF-16: send UTF-8",
    b"\x1f\x8b": "is compressed (gzip): send it plain",
    (b"\x78\x01", b"\x78\x5e", b"\x78\x9c", b"\x78\xda"): "is compressed (zlib): send it plain",
    (b"eyJ", b"eyA", b"ewo"): "is Base64: send it plain",
    b"H4sI": "is compressed (gzip) and Base64: send it plain",
    (b"\x80\x02", b"\x80\x03", b"\x80\x04", b"\x80\x05"): "is a Python pickle: send JSON",
    b"\0Sw": "is an AMQP 1.0 value: send a data section",
    b"\0Sv": "is an AMQP 1.0 sequence: send a data section",
    b"\xac\xed": "is a serialized Java object: send JSON",
    b"<": "is XML: send JSON",
    b"[object Object]": "is what JavaScript makes of an object: send what JSON.stringify returns",
    b"{'": "is not JSON: it has single quotes, as Python writes objects",
}
