def counted(number: int, word: str) -> str:
    """Return a number of things, such as `1 dead letter`."""
    return f"{number:,} {word}" if number == 1 else f"{number:,} {word}s"


def length(seconds: float) -> str:
    """Return the length in the largest unit of which there are two: 90 s, 3 min, 25 h, 4 days."""
    for size, unit in ((86400, "days"), (3600, "h"), (60, "min")):
        if abs(seconds) >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
