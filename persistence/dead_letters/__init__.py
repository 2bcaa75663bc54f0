"""Dead letters: messages that could not be processed, and the notes on their causes."""

from persistence._old_paths import find_old_name


def __getattr__(name: str) -> object:
    return find_old_name(__name__, name)
