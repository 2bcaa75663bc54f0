"""Parses the body of a message as JSON, and serializes a message's content to JSON."""

import json
from codecs import BOM_UTF8
from collections import Counter
from collections.abc import Callable
from json import JSONDecodeError
from types import NoneType
from typing import Any, NoReturn
from uuid import UUID

import orjson

from domain.type_names import with_article
from schemas.errors import Undecodable, json_nested_too_deeply_error
from schemas.fields.foreign_values import AMBIGUOUS
from schemas.fields.json_numbers import parse_json_float, parse_json_float_keeping_digits

_JSON_TYPE_NAMES = {
    dict: "object",
    list: "array",
    str: "text (encoded twice?)",
    bool: "boolean",
    NoneType: "null",
}


def to_compact_json(content: dict[str, Any]) -> str:
    """Serialize the output of a schema to JSON text without whitespace.

    Raises:
        ValueError: The content has a NaN or an infinity.
    """
    try:
        text = orjson.dumps(content).decode()
    except TypeError:  # such as an integer above 64 bits, which a custom field may produce
        return _encode_json_with_stdlib(content)
    if "null" in text and text.count("null") != [*content.values()].count(None):
        # orjson writes NaN as null. If a null is unaccounted for, use the encoder that refuses NaN.
        return _encode_json_with_stdlib(content)
    return text


def parse_json_body(body: bytes) -> dict[str, Any]:
    """Parse the body of a message, which must be a JSON object in UTF-8.

    Raises:
        Undecodable: The body is anything else. The kind of the error is `malformed`.
    """
    return _parse_json(body, _decode_strict_json, dict)


def parse_foreign_json_body(body: bytes) -> dict[str, Any]:
    """Parse a body like `parse_json_body`, but keep the written digits of every number.

    NaN and Infinity are parsed too, and a repeated name gets the value `AMBIGUOUS`, so that they
    matter only in a field that is read.
    """
    return _parse_json(body, _decode_foreign_json, dict)


def parse_foreign_json_array(body: bytes) -> list[Any]:
    """Parse a body like `parse_foreign_json_body`, but require an array."""
    return _parse_json(body, _decode_foreign_json, list)


def parse_json_field(name: str, text: str) -> Any:
    """Parse the JSON that a person has entered for one field, as strictly as a body.

    Raises:
        Undecodable: The text is not JSON. The kind of the error is `invalid`.
    """
    try:
        return _decode_strict_json(text)
    except RecursionError:
        problem = "Is nested too deeply."
    except Undecodable as error:
        problem = error.reason
    except ValueError as error:
        problem = f"The value is not JSON: {error}."
    raise Undecodable("invalid", f"{name}: {problem}", {name: [problem]})


def _parse_json[ContainerT](
    body: bytes, decode: Callable[[str], Any], wanted: type[ContainerT]
) -> ContainerT:
    body = body.removeprefix(BOM_UTF8)  # .NET and PowerShell add a byte order mark
    if not body:
        raise _malformed_body_error("is not JSON: it is empty")
    try:
        value = decode(body.decode())
    except JSONDecodeError as error:
        raise _malformed_body_error(f"is not JSON: {error}") from error
    except UnicodeDecodeError as error:
        bad_byte = f"byte {error.start} is {body[error.start]:#04x}"
        raise _malformed_body_error(f"is not UTF-8: {bad_byte}; send JSON in UTF-8") from error
    except RecursionError as error:
        raise json_nested_too_deeply_error() from error
    except ValueError as error:
        raise _malformed_body_error("has a number of too many digits") from error
    if not isinstance(value, wanted):
        type_name = _JSON_TYPE_NAMES.get(type(value), "number")
        problem = f"is a JSON {type_name}, and not a JSON {_JSON_TYPE_NAMES[wanted]}"
        raise _malformed_body_error(problem)
    return value


def _malformed_body_error(problem: str) -> Undecodable:
    return Undecodable("malformed", f"The body {problem}.")


def _serialize_uuid(value: object) -> str:
    if isinstance(value, UUID):
        return str(value)
    raise TypeError(f"{with_article(type(value))} is not JSON")


def _refuse_nan_and_infinity(name: str) -> NoReturn:
    raise Undecodable("malformed", f"The body is not JSON: {name} is not a JSON value.")


def _dict_without_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) != len(pairs):
        raise Undecodable("malformed", "The body has the same name twice in one object.")
    return result


def _dict_marking_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) != len(pairs):
        counts = Counter(name for name, _ in pairs)
        result.update((name, AMBIGUOUS) for name, count in counts.items() if count > 1)
    return result


_encode_json_with_stdlib = json.JSONEncoder(
    default=_serialize_uuid, separators=(",", ":"), ensure_ascii=False, allow_nan=False
).encode
_decode_strict_json = json.JSONDecoder(
    parse_float=parse_json_float,
    parse_constant=_refuse_nan_and_infinity,
    object_pairs_hook=_dict_without_duplicate_keys,
).decode
_decode_foreign_json = json.JSONDecoder(
    parse_float=parse_json_float_keeping_digits, object_pairs_hook=_dict_marking_duplicate_keys
).decode
