"""Exceptions whose classes behave unlike those of Python. `raise_odd` raises one by its name."""

from dataclasses import dataclass
from typing import NoReturn

TEXT = "out of stock"


class KeyLookup(Exception):
    def __getattr__(self, name):
        raise KeyError(name)


class HasEverything(Exception):
    def __getattr__(self, name):
        return "08006"


class Opaque(Exception):
    def __getattribute__(self, name):
        raise RuntimeError(name)


class Empty(Exception):
    def __len__(self):
        return 0


class Ambiguous(Exception):
    def __bool__(self):
        raise ValueError


class Unprintable(Exception):
    def __str__(self):
        raise SystemExit


class OwnAttributes(Exception):
    server_message = orig = kind = is_from_own_database = property(lambda _: 1 / 0)


@dataclass(frozen=True)
class Frozen(Exception):
    text: str


class Nameless(Exception, metaclass=type("Meta", (type,), {"__name__": property(lambda _: 1 / 0)})):
    pass


class Cancelled(BaseException):
    def __getattr__(self, name):
        raise KeyError(name)


class Misplaced(SyntaxError):
    def __init__(self, text):
        super().__init__(text, ("file", 1, "not a number", 7))


class OddCause(Exception):
    def __init__(self, text):
        super().__init__(text)
        self.__cause__ = Opaque(text)


class OddMember(ExceptionGroup):
    def __new__(cls, text):
        return super().__new__(cls, text, [KeyLookup(text)])


class Exhausted(StopIteration):
    pass


CLASSES = {
    name: value
    for name, value in globals().items()
    if isinstance(value, type) and issubclass(value, BaseException)
}


def raise_odd(name: str) -> NoReturn:
    raise CLASSES[name](TEXT)
