"""From bytes to messages and back: JSON, and the schema that a type names."""

import json
import re
from codecs import BOM_UTF8
from collections.abc import Iterator, Mapping
from difflib import get_close_matches
from hashlib import sha256
from itertools import combinations
from json import JSONDecodeError
from types import NoneType
from typing import Any, NoReturn
from uuid import UUID

import orjson
from marshmallow import ValidationError

from domain.messages import Command, CommandID, Event
from schemas.fields import Uuid
from schemas.fields.numbers import INT64, read_float, whole
from schemas.fields.parts import normal
from schemas.message import Catalogue, Undecodable, too_deep

EncodedEvent = tuple[str, int, str]  # a message's public type, its schema version, and its body

_uuid = Uuid()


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


def uuid_or_none(value: object) -> CommandID | None:
    try:
        return CommandID(_uuid.deserialize(value))
    except ValidationError:
        return None


class Codec:
    """Turns (type, content) into a command, and a message into (type, version, JSON text)."""

    def __init__(self, catalogue: Catalogue) -> None:
        self._catalogue = catalogue

    def command_types(self) -> list[str]:
        return sorted({type for type, _ in self._catalogue.commands})

    def command_id_name(self, type: str, version: object = 1) -> str:
        """Return the name under which the body of such a command has its `command_id`.

        `type` and `version` may be whatever a sender wrote.
        """
        is_number = isinstance(version, int | float)
        schema = self._catalogue.commands.get((type, whole(version))) if is_number else None
        return schema.wire_name("command_id") if schema else "command_id"

    def decode(self, type: str, content: dict[str, Any], version: int = 1) -> Command:
        """Return the command. Raises `Undecodable`, and what the class of the command raises."""
        schema = self._catalogue.commands.get((type, version))
        if schema is None:
            reason = f"There is no command {type!r} in version {version}."
            if versions := [str(v) for known, v in self._catalogue.commands if known == type]:
                more = f"Its versions: {', '.join(versions)}."
            else:
                nearest = get_close_matches(type, self.command_types(), n=10, cutoff=0)
                more = f"The nearest: {', '.join(nearest)}."
            raise Undecodable("unknown-type", f"{reason} {more}")
        try:
            fields = schema.read(content)
        except ValidationError as error:
            error.__traceback__ = None  # marshmallow's frames refer to it, and it to them
            errors = dict(sorted(_by_field(error.messages_dict))[:10])  # the sender chose how many
            reason = " ".join(f"{name}: {' '.join(texts)}" for name, texts in errors.items())
            raise Undecodable("invalid", reason, errors) from error
        except RecursionError as error:
            raise too_deep() from error
        if schema.__class__.upcast:
            fields = self._catalogue.upcast(schema, normal(schema, content))
        return schema.message(**fields)

    def command_class(self, type: str, version: int) -> Any:
        """Return the class of the command with this public name and version, or None."""
        schema = self._catalogue.commands.get((type, version))
        return schema.message if schema else None

    def id_in(self, type: str, version: int, content: dict[str, Any], field: str) -> UUID | None:
        """Return the id that a command's `field` would get, without running code of the project.

        An earlier version may have another name for the field. Then the first id is taken whose
        name the command's class does not have any more.
        """
        schema = self._catalogue.commands[type, version]
        wire_names = {
            each.attribute or name: each.data_key or name for name, each in schema.fields.items()
        }
        if field in wire_names:
            return uuid_or_none(content.get(wire_names[field]))
        present_names = schema.message.__dataclass_fields__
        for name, wire_name in wire_names.items():
            if name not in present_names and (found := uuid_or_none(content.get(wire_name))):
                return found
        return None

    def encode(self, message: Command | Event) -> EncodedEvent:
        """Return the message's public type, its newest schema version and its body."""
        schema = self._catalogue.by_class[type(message)]
        return schema.type, schema.version, compact(schema.write(message))

    def encode_versions(self, event: Event) -> list[EncodedEvent]:
        """Return the same of every version in which the event is published, the oldest first."""
        shapes = self._catalogue.events[type(event)]
        return [(s.type, s.version, compact(s.write(event))) for s in shapes]


def _by_field(messages: dict[Any, Any], path: str = "") -> Iterator[tuple[str, list[str]]]:
    """Yield the path of each field, such as `lines.0.price`, and what is wrong with it."""
    for name, wrong in messages.items():
        if isinstance(wrong, dict):
            yield from _by_field(wrong, f"{path}{name}.")
        else:
            texts = [wrong] if isinstance(wrong, str) else wrong
            yield _storable(f"{path}{name}")[:80], [_storable(str(text))[:200] for text in texts]


def _storable(text: str) -> str:
    return text.encode(errors="backslashreplace").decode().replace("\0", "\\x00")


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


SEARCHED = 2**16  # characters of JSON that are written at most to try more than two ways
_SAME = {str, bool}
_canonical = json.JSONEncoder(sort_keys=True, separators=(",", ":")).encode
_UPPER = re.compile('"[0-9a-f-]*+[A-F]')  # how a UUID begins that is not in lower case
_UUID = re.compile('"[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"')


def digest(type: str, content: Mapping[str, Any], *, as_written: bool = False) -> str:
    """Return the fingerprint without `timestamp` and nulls. `as_written`: as the first release."""
    content = {name: value for name, value in content.items() if name != "timestamp"}
    try:
        text = _quick(content) or _canonical(content)
        if not as_written and ":null" in text:
            text = _canonical(_without_null(content))
    except RecursionError as error:
        raise too_deep() from error
    if not as_written and _UPPER.search(text):
        text = _UUID.sub(lambda uuid: uuid[0].lower(), text)
    return sha256(f"{type}\n{text}".encode()).hexdigest()


def digests_of_equals(type: str, content: Mapping[str, Any]) -> Iterator[str]:
    """Yield the fingerprints of the same content where its whole numbers are written otherwise.

    A sender may write 7 in a repeat of what said 7.0. Numbers of one name are written one way, and
    where there are too many names to try each set of them, all numbers are.
    """
    names: set[str] = set()
    try:
        integers = _with_numbers(content, frozenset(), names)
        yield digest(type, integers)
    except (RecursionError, Undecodable):
        return  # nested so deeply that it is compared only as it was written
    is_small = len(_canonical(integers)) << len(names) <= SEARCHED
    for number in range(1 if is_small else len(names), len(names) + 1):
        for floats in combinations(names, number):
            yield digest(type, _with_numbers(integers, frozenset(floats), names))


def _with_numbers(value: Any, floats: frozenset[str], names: set[str], name: str = "") -> Any:
    """Return it with the whole numbers of the names `floats` as 7.0, and all others as 7."""
    if isinstance(value, dict):
        return {n: _with_numbers(inner, floats, names, n) for n, inner in value.items()}
    if isinstance(value, list):
        return [_with_numbers(inner, floats, names, name) for inner in value]
    number = whole(value)
    if type(number) is not int or not -INT64 <= number < INT64:
        return value
    names.add(name)
    return float(number) if name in floats else number


def _quick(content: Mapping[str, Any]) -> str | None:
    """Return what `_canonical` does, in a tenth of the time, where orjson writes just the same."""
    if not set(map(type, content.values())) <= _SAME:
        return None
    try:
        text = orjson.dumps(content, option=orjson.OPT_SORT_KEYS).decode()
    except TypeError:  # a lone surrogate
        return None
    return text if text.isascii() and "\x7f" not in text else None


def _without_null(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _without_null(inner) for name, inner in value.items() if inner is not None}
    if isinstance(value, list):
        return [_without_null(inner) for inner in value]
    return value
