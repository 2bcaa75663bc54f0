"""Converts arbitrary values to ones that JSON, PostgreSQL and SQLite can all store."""


def to_storable_text(value: object, max_bytes: int = 1024) -> str:
    """Convert any value to valid UTF-8 text without NUL characters, truncated to `max_bytes`.

    Bytes are decoded with escapes. pika returns bytes for a string that is not valid UTF-8.
    """
    if isinstance(value, str) and len(value) <= max_bytes and value.isascii() and "\0" not in value:
        return value
    try:
        text = value.decode(errors="backslashreplace") if isinstance(value, bytes) else str(value)
    except BaseException as error:  # It is nested too deeply, or `__str__` raises or exits.
        text = f"({type(value).__name__}; its text: {type(error).__name__})"
    encoded = text.replace("\0", "\\x00").encode(errors="backslashreplace")
    return encoded[:max_bytes].decode(errors="ignore")


def to_storable_scalar(value: object) -> object:
    """Return None, booleans and 64-bit integers unchanged, and any other value as storable text."""
    if value is None or (isinstance(value, int) and -(2**63) <= value < 2**63):
        return value
    return to_storable_text(value)
