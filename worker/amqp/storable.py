def printable(value: object, max_bytes: int = 1024) -> str:
    """Return text that UTF-8 and both databases can hold; pika returns bytes where it is none."""
    if isinstance(value, str) and len(value) <= max_bytes and value.isascii() and "\0" not in value:
        return value
    try:
        text = value.decode(errors="backslashreplace") if isinstance(value, bytes) else str(value)
    except BaseException as error:  # nested too deeply; or its own words raise, be it `sys.exit`
        text = f"({type(value).__name__}; its text: {type(error).__name__})"
    encoded = text.replace("\0", "\\x00").encode(errors="backslashreplace")
    return encoded[:max_bytes].decode(errors="ignore")


def scalar(value: object) -> object:
    """Return what JSON and both databases can hold: null, an integer, or text."""
    if value is None or (isinstance(value, int) and -(2**63) <= value < 2**63):
        return value
    return printable(value)
