"""The ids of aggregates, and the command ids that the component derives itself."""

import re
from hashlib import sha256
from typing import TypeAlias
from uuid import UUID

from domain.type_names import with_article

AggregateId: TypeAlias = UUID | int | str
"""The id of an aggregate. The type of the DTO's field `id` decides which of the three it is.

An `int` has 64 bits. A `str` has 1 to 200 characters, without control characters and line
separators. Text is compared exactly: nothing is trimmed, and the composed and decomposed forms of
`Ž` are different ids. A command with an invalid id in a field of `keys` or `others` becomes a dead
letter of the kind `invalid` at once.

Lists of views, snapshots, `verify` and locks go through aggregates in the order of their ids.
Integers are ordered by value. Text is ordered by code point on both databases, so `B` comes
before `a`.
"""

AggregateIdType: TypeAlias = type[UUID] | type[int] | type[str]

MAX_TEXT_ID_LENGTH = 200
MIN_INTEGER_ID = -(2**63)
MAX_INTEGER_ID = 2**63 - 1

# Control characters, line and paragraph separators, and lone surrogates. `str.isprintable` is not
# used, because its answer depends on the Unicode version of the interpreter.
_UNPRINTABLE_PATTERN = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff]")
_INTEGER_PATTERN = re.compile(r"0|-?[1-9][0-9]{0,18}")

_VERSION_AND_VARIANT_MASK = 0x00000000_0000_F000_C000_000000000000
_VERSION_8_AND_VARIANT = 0x00000000_0000_8000_8000_000000000000
# The marker stands at the end, because lists abbreviate an id to its first digits.
_DERIVED_ID_MARKER_MASK = _VERSION_AND_VARIANT_MASK | 0xFFFFFFFF
_DERIVED_ID_MARKER = _VERSION_8_AND_VARIANT | 0xDDDC0F01


def why_id_is_invalid(value: object, id_type: AggregateIdType) -> str | None:
    """Return the rule for ids of this type that a value breaks, as a sentence; None if none."""
    if not _has_id_type(value, id_type):
        return f"The id must be {with_article(id_type)}, not {type(value).__name__}."
    if isinstance(value, int) and not MIN_INTEGER_ID <= value <= MAX_INTEGER_ID:
        return f"An integer id must be between {MIN_INTEGER_ID} and {MAX_INTEGER_ID}."
    if isinstance(value, str):
        if not 1 <= len(value) <= MAX_TEXT_ID_LENGTH:
            return f"A text id must have 1 to {MAX_TEXT_ID_LENGTH} characters, not {len(value)}."
        unprintable = _UNPRINTABLE_PATTERN.search(value)
        if unprintable:
            return f"A text id must be printable, but this one has U+{ord(unprintable[0]):04X}."
    return None


def is_possible_id(value: object, id_type: AggregateIdType) -> bool:
    """Tell whether an aggregate can have this id, before it is looked up.

    Raises:
        TypeError: The value has another type. SQLite would find 7 by "7", and PostgreSQL fail.
    """
    broken_rule = why_id_is_invalid(value, id_type)
    if broken_rule and not _has_id_type(value, id_type):
        raise TypeError(broken_rule)
    return broken_rule is None


def parse_aggregate_id(text: str, id_type: AggregateIdType) -> AggregateId:
    """Convert the text form of an id, as in the header `aggregate-id`, to an id of this type.

    Raises:
        ValueError: The text is no id of this type. The message states the rule.
    """
    if id_type is UUID:
        try:
            return UUID(text)
        except ValueError:
            raise ValueError(
                "The id must be a UUID, such as 7d444840-9dc0-11d1-b245-5ffdce74fad2."
            ) from None
    if id_type is int and not _INTEGER_PATTERN.fullmatch(text):
        raise ValueError("The id must be an integer of 64 bits without leading zeros, such as 7.")
    aggregate_id = int(text) if id_type is int else text
    broken_rule = why_id_is_invalid(aggregate_id, id_type)
    if broken_rule:
        raise ValueError(broken_rule)
    return aggregate_id


def aggregate_uuid(aggregate_type: str, aggregate_id: AggregateId) -> UUID:
    """Return the UUID that stands for an aggregate in the component's own tables.

    A UUID stands for itself. Any other id is hashed with the name of its kind of aggregate, so
    order 7 and invoice 7 differ. The results are stored, so this function must never change.
    """
    if isinstance(aggregate_id, UUID):
        return aggregate_id
    bits = _hash_to_128_bits(aggregate_type, str(aggregate_id))
    return UUID(int=bits & ~_VERSION_AND_VARIANT_MASK | _VERSION_8_AND_VARIANT)


def ordering_key_uuid(key: str) -> UUID:
    """Return the UUID that stands for a task's ordering key. This function must never change."""
    return UUID(int=_hash_to_128_bits("ordering key", key))


def may_be_hashed_id(value: UUID) -> bool:
    """Tell whether a UUID has the form that `aggregate_uuid` gives to an integer or text id."""
    return value.int & _VERSION_AND_VARIANT_MASK == _VERSION_8_AND_VARIANT


def derive_command_id(*parts: object) -> UUID:
    """Return the id for a command that the component sends itself; equal parts give equal ids.

    The id is a UUID of version 8 with a marker of 32 bits. Senders may not use such an id, so they
    cannot suppress the command by taking its id first. This function must never change.
    """
    bits = _hash_to_128_bits(*map(str, parts))
    return UUID(int=bits & ~_DERIVED_ID_MARKER_MASK | _DERIVED_ID_MARKER)


def is_derived_command_id(command_id: UUID) -> bool:
    """Tell whether an id has the form that is reserved for `derive_command_id`."""
    return command_id.int & _DERIVED_ID_MARKER_MASK == _DERIVED_ID_MARKER


def _has_id_type(value: object, id_type: AggregateIdType) -> bool:
    # A subclass of `int` or `str`, such as `bool` or an enum, may have another text form.
    return isinstance(value, UUID) if id_type is UUID else type(value) is id_type


def _hash_to_128_bits(*parts: str) -> int:
    digest = sha256("\0".join(parts).encode(errors="surrogatepass")).digest()
    return int.from_bytes(digest[:16])
