"""Names types in error messages."""


def with_article(cls: type) -> str:
    """Return the name of a class after its article: `a str`, `an int` or `a UUID`."""
    name = cls.__name__
    return f"an {name}" if name.lower().startswith(("a", "e", "i", "o")) else f"a {name}"
