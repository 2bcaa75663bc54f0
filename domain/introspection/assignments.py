"""Finds the attributes that functions assign, without running them."""

import dis
import inspect
import sys
from collections.abc import Iterable, Iterator
from functools import cached_property, partial
from types import CodeType, FunctionType, ModuleType

# With these, code can assign an attribute whose name is a text.
_DYNAMIC_NAMES = frozenset({"setattr", "__setattr__", "vars", "__dict__"})
_SKIPPED_PACKAGES = frozenset({*sys.stdlib_module_names, "sqlalchemy", "persistence"})


def find_assigned_names(
    cls: type, method_names: Iterable[str], functions: Iterable[object]
) -> frozenset[str]:
    """Examine methods of a class, further functions, and all functions that these name."""
    names: set[str] = set()
    pending = [*_attributes_of(cls.__mro__, method_names), *functions]
    seen: set[FunctionType] = set()
    while pending:
        for function in set(_functions_in(pending.pop())) - seen:
            seen.add(function)
            for code in _with_inner_code(function.__code__):
                names.update(_stored_names(code))
                if not _DYNAMIC_NAMES.isdisjoint(code.co_names):
                    names.update(each for each in code.co_consts if isinstance(each, str))
                pending += _named_objects(cls, function, code.co_names)
    return frozenset(names)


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


def _stored_names(code: CodeType) -> list[str]:
    return [each.argval for each in dis.get_instructions(code) if each.opname == "STORE_ATTR"]


def _named_objects(cls: type, function: FunctionType, names: tuple[str, ...]) -> list[object]:
    """Return what the names stand for in the class, the function's module, and those it names."""
    found = [function.__globals__.get(name) for name in names]
    holders = [each for each in found if isinstance(each, ModuleType | type)]
    return found + _attributes_of([*cls.__mro__, *holders], names)


def _attributes_of(holders: Iterable[object], names: Iterable[str]) -> list[object]:
    return [vars(holder)[name] for holder in holders for name in names if name in vars(holder)]
