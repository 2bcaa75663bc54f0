"""Compares correlation ids. Senders write one UUID in several ways, and we store it as it came."""

from uuid import UUID


def parse_uuid(text: str) -> UUID | None:
    """Return the UUID that a text spells in any form, or None."""
    try:
        return UUID(text)
    except ValueError:
        return None


def spellings_of(correlation_id: str) -> set[str]:
    """Return a correlation id without spaces around it, and the usual forms of it as a UUID."""
    text = correlation_id.strip(" ")
    uuid = parse_uuid(text)
    forms = [str(uuid), uuid.hex, f"{{{uuid}}}"] if uuid else []
    return {text, *forms, *map(str.upper, forms)}


def is_same_correlation_id(stored: object, wanted: str) -> bool:
    return isinstance(stored, str) and stored.strip(" ") in spellings_of(wanted)
