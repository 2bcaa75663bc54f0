"""Hashes the content of a command, to tell a repeat from another command with the same id."""

import json
import re
from collections.abc import Iterator, Mapping
from hashlib import sha256
from itertools import combinations
from typing import Any

import orjson

from schemas.errors import Undecodable, json_nested_too_deeply_error
from schemas.fields.json_numbers import to_int_if_whole
from schemas.fields.numbers import INT64_LIMIT

# The most characters of JSON that are hashed in order to try all combinations of 7 and 7.0.
MAX_CHARS_HASHED_FOR_NUMBER_VARIANTS = 2**16
_ORJSON_SAFE_VALUE_TYPES = {str, bool}  # orjson and json write these alike, unlike numbers
_encode_canonical_json = json.JSONEncoder(sort_keys=True, separators=(",", ":")).encode
# A quick test before the full pattern.
_UPPERCASE_UUID_PREFIX_PATTERN = re.compile('"[0-9a-f-]*+[A-F]')
_QUOTED_UUID_PATTERN = re.compile('"[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"')


def command_digest(
    type: str, content: Mapping[str, Any], *, skip_normalization: bool = False
) -> str:
    """Return the SHA-256 hash of a command's type and content, in hexadecimal.

    The hash ignores `timestamp`, the order of keys, null members, and the case of UUIDs.

    Args:
        type: The public name of the command.
        content: The parsed JSON body.
        skip_normalization: Keep null members and the case of UUIDs, as the first release did.

    Raises:
        Undecodable: The content is nested too deeply.
    """
    content = dict(content)
    content.pop("timestamp", None)
    try:
        text = _fast_canonical_json(content) or _encode_canonical_json(content)
        if not skip_normalization and ":null" in text:
            text = _encode_canonical_json(_drop_null_members(content))
    except RecursionError as error:
        raise json_nested_too_deeply_error() from error
    if not skip_normalization and _UPPERCASE_UUID_PREFIX_PATTERN.search(text):
        text = _QUOTED_UUID_PATTERN.sub(lambda uuid: uuid[0].lower(), text)
    return sha256(f"{type}\n{text}".encode()).hexdigest()


def digests_of_int_and_float_spellings(type: str, content: Mapping[str, Any]) -> Iterator[str]:
    """Yield the hashes that a command's body would have with whole numbers written as 7 or 7.0.

    A sender may write 7 in the repeat of a command that had 7.0. All numbers under the same key are
    assumed to be written alike. If there are too many keys to try each combination, only two
    variants are tried: all integers, and all floats.
    """
    number_keys: set[str] = set()
    try:
        with_integers = _cast_whole_numbers_to_int_or_float(content, frozenset(), number_keys)
        yield command_digest(type, with_integers)
    except RecursionError, Undecodable:
        return  # content that is nested so deeply is compared only as it was written

    characters_to_hash = len(_encode_canonical_json(with_integers)) * 2 ** len(number_keys)
    can_try_all = characters_to_hash <= MAX_CHARS_HASHED_FOR_NUMBER_VARIANTS
    fewest_floats = 1 if can_try_all else len(number_keys)
    for float_count in range(fewest_floats, len(number_keys) + 1):
        for float_keys in combinations(number_keys, float_count):
            variant = _cast_whole_numbers_to_int_or_float(
                with_integers, frozenset(float_keys), number_keys
            )
            yield command_digest(type, variant)


def _cast_whole_numbers_to_int_or_float(
    value: Any, float_keys: frozenset[str], seen_keys: set[str], key: str = ""
) -> Any:
    """Copy a JSON value, with its whole numbers as floats under some keys and integers elsewhere.

    Args:
        value: The JSON value.
        float_keys: The keys whose whole numbers become floats.
        seen_keys: Receives each key under which a whole number was found.
        key: The key of `value` in the enclosing object.
    """
    if isinstance(value, dict):
        return {
            name: _cast_whole_numbers_to_int_or_float(item, float_keys, seen_keys, name)
            for name, item in value.items()
        }
    if isinstance(value, list):
        return [
            _cast_whole_numbers_to_int_or_float(item, float_keys, seen_keys, key) for item in value
        ]
    number = to_int_if_whole(value)
    if type(number) is not int or not -INT64_LIMIT <= number < INT64_LIMIT:
        return value
    seen_keys.add(key)
    return float(number) if key in float_keys else number


def _fast_canonical_json(content: Mapping[str, Any]) -> str | None:
    """Serialize content with sorted keys using orjson, which is ten times as fast as `json`.

    Return None if the text could differ from that of `json`.
    """
    if not _ORJSON_SAFE_VALUE_TYPES.issuperset(map(type, content.values())):
        return None
    try:
        text = orjson.dumps(content, option=orjson.OPT_SORT_KEYS).decode()
    except TypeError:  # a lone surrogate
        return None
    return text if text.isascii() and "\x7f" not in text else None


def _drop_null_members(value: Any) -> Any:
    if isinstance(value, dict):
        return {
            name: _drop_null_members(inner) for name, inner in value.items() if inner is not None
        }
    if isinstance(value, list):
        return [_drop_null_members(inner) for inner in value]
    return value
