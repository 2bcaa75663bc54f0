"""Hashes the content of a command, to tell a repeat from another command with the same id."""

import json
import re
from collections.abc import Iterator, Mapping
from hashlib import sha256
from itertools import combinations
from typing import Any

import orjson

from schemas.errors import Undecodable, too_deep
from schemas.fields.json_numbers import whole
from schemas.fields.numbers import INT64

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
