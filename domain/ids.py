"""The ids of aggregates, and the command ids that the component derives itself."""

from hashlib import sha256
from typing import TypeAlias
from uuid import UUID

AggregateId: TypeAlias = UUID | int | str
"""The id of an aggregate. The type of the DTO's field `id` decides which of the three it is."""

_VERSION_AND_VARIANT_MASK = 0x00000000_0000_F000_C000_000000000000
_VERSION_8_AND_VARIANT = 0x00000000_0000_8000_8000_000000000000
# The marker stands at the end, because lists abbreviate an id to its first digits.
_DERIVED_ID_MARKER_MASK = _VERSION_AND_VARIANT_MASK | 0xFFFFFFFF
_DERIVED_ID_MARKER = _VERSION_8_AND_VARIANT | 0xDDDC0F01


def aggregate_uuid(aggregate_type: str, aggregate_id: AggregateId) -> UUID:
    """Return the UUID that stands for an aggregate in the component's own tables.

    A UUID stands for itself. Any other id is hashed with the name of its kind of aggregate, so
    order 7 and invoice 7 differ. The results are stored, so this function must never change.
    """
    if isinstance(aggregate_id, UUID):
        return aggregate_id
    bits = _hash_to_128_bits(aggregate_type, str(aggregate_id))
    return UUID(int=bits & ~_VERSION_AND_VARIANT_MASK | _VERSION_8_AND_VARIANT)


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


def _hash_to_128_bits(*parts: str) -> int:
    digest = sha256("\0".join(parts).encode(errors="surrogatepass")).digest()
    return int.from_bytes(digest[:16])
