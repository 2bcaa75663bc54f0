"""Finds the attributes that functions assign, without running them."""

import dis
import inspect
import sys
from collections.abc import Iterable, Iterator
from functools import cached_property, partial
from itertools import pairwise
from types import CodeType, FunctionType, ModuleType
from typing import NamedTuple

# Code that uses one of these names can assign an attribute whose name is a text.
_DYNAMIC_NAMES = frozenset({"setattr", "__setattr__", "vars", "__dict__"})
_SKIPPED_PACKAGES = frozenset({*sys.stdlib_module_names, "sqlalchemy", "persistence"})


class Assignments(NamedTuple):
    """What some code assigns.

    Attributes:
        names: The names of all attributes.
        names_on_others: The names that it assigns to another object than `self`.
        texts: The texts of which it may make a name, as for `setattr`.
    """

    names: set[str]
    names_on_others: set[str]
    texts: set[str]

    def includes(self, name: str) -> bool:
        """Tell whether the code may assign a name, also one such as `f"old_{field}"`."""
        prefixes = tuple(text for text in self.texts if text.endswith("_"))
        suffixes = tuple(text for text in self.texts if text.startswith("_"))
        is_computed = name.startswith(prefixes) or name.endswith(suffixes)
        return name in self.names or name in self.texts or is_computed


def find_assignments(
    cls: type, method_names: Iterable[str], functions: Iterable[object]
) -> Assignments:
    """Examine methods of a class, further functions, and all functions that these name."""
    found = Assignments(set(), set(), set())
    pending = [*_attributes_of(cls.__mro__, method_names), *functions]
    seen: set[FunctionType] = set()
    while pending:
        for function in set(_functions_in(pending.pop())) - seen:
            seen.add(function)
            for code in _with_inner_code(function.__code__):
                _add_assignments(found, code)
                pending += _named_objects(cls, function, code.co_names)
    return found


def _functions_in(value: object) -> Iterator[FunctionType]:
    """Yield the functions of a project that a use of the value runs, also under decorators."""
    if isinstance(value, property):
        yield from _functions_in(value.fget)
        yield from _functions_in(value.fset)
    elif isinstance(value, partial | cached_property):
        yield from _functions_in(value.func)
    elif isinstance(value, staticmethod | classmethod) or inspect.ismethod(value):
        yield from _functions_in(value.__func__)
    elif isinstance(value, FunctionType):
        package = str(value.__globals__.get("__name__")).partition(".")[0]
        if package not in _SKIPPED_PACKAGES:
            yield value
        # SQLAlchemy replaces the constructor of a mapped class.
        for name in ("__wrapped__", "_sa_original_init"):
            yield from _functions_in(vars(value).get(name))


def _with_inner_code(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _with_inner_code(constant)


def _add_assignments(found: Assignments, code: CodeType) -> None:
    for load, store in pairwise(dis.get_instructions(code)):
        if store.opname != "STORE_ATTR":
            continue
        found.names.add(store.argval)
        # One instruction may load the value and the object.
        owner = load.argval[-1] if isinstance(load.argval, tuple) else load.argval
        if owner != "self":
            found.names_on_others.add(store.argval)
    if not _DYNAMIC_NAMES.isdisjoint(code.co_names):
        found.texts.update(each for each in code.co_consts if isinstance(each, str))


def _named_objects(cls: type, function: FunctionType, names: tuple[str, ...]) -> list[object]:
    """Return what the names stand for in the class, the function's module, and those it names."""
    found = [function.__globals__.get(name) for name in names]
    holders = [each for each in found if isinstance(each, ModuleType | type)]
    return found + _attributes_of([*cls.__mro__, *holders], names)


def _attributes_of(holders: Iterable[object], names: Iterable[str]) -> list[object]:
    return [vars(holder)[name] for holder in holders for name in names if name in vars(holder)]
