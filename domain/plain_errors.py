"""Makes any exception of a project safe to inspect, print and raise again.

An exception is an arbitrary object. It may raise when an attribute is read, be false, or refuse the
traceback that `contextlib` assigns to it. Such an exception is replaced by a plain copy.
"""

from typing import Any, cast

from domain.exceptions import DomainError

# A class that defines one of these runs its own code while its exception is merely passed on.
_HOOKS = frozenset(
    {
        "__bool__",
        "__cause__",
        "__class__",
        "__context__",
        "__format__",
        "__getattr__",
        "__getattribute__",
        "__len__",
        "__notes__",
        "__setattr__",
        "__suppress_context__",
        "__traceback__",
    }
)


def plain_error[E: BaseException](error: E) -> E:
    """Return an ordinary exception as it is, and a copy of any other. The original is not changed.

    The copy has the same class name, text, notes, traceback and cause. It is a `DomainError`, an
    `Exception` or only a `BaseException`, as the original is.
    """
    cls = type(error)
    try:
        text = str(error)
    except BaseException as failure:  # `__str__` may even exit.
        text = f"({_class_name(error)}; its text: {_class_name(failure)})"
    else:
        if _is_ordinary(cls):
            return error

    base = next(base for base in (DomainError, Exception, BaseException) if issubclass(cls, base))
    attributes = {
        name: _builtin_attribute(type, cls, name) for name in ("__module__", "__qualname__")
    }
    if base is DomainError:
        attributes["code"] = rejection_code(cast(DomainError, error))
    copy: E = type(_class_name(error), (base,), attributes)(text)
    notes = _builtin_attribute(BaseException, error, "__dict__").get("__notes__")
    if type(notes) is list:
        copy.__notes__ = notes.copy()
    copy.__cause__ = cause_of_error(error)
    return copy.with_traceback(_builtin_attribute(BaseException, error, "__traceback__"))


def cause_of_error(error: BaseException) -> BaseException | None:
    """Return the exception that a traceback shows before this one."""
    cause: BaseException | None = _builtin_attribute(BaseException, error, "__cause__")
    if cause is None and not _builtin_attribute(BaseException, error, "__suppress_context__"):
        cause = _builtin_attribute(BaseException, error, "__context__")
    return cause


def rejection_code(rejection: DomainError) -> str:
    """Return the code of a rejection as text, or the name of its class if it cannot be read."""
    try:
        code = rejection.code
        return str(getattr(code, "value", code))  # It may be the member of an enumeration.
    except BaseException:  # It may be a property.
        return _class_name(rejection)


def _is_ordinary(cls: type[BaseException]) -> bool:
    if type(cls) is not type:
        return False
    own_bases = (base for base in cls.__mro__ if base not in (BaseException, object))
    return all(_HOOKS.isdisjoint(vars(base)) for base in own_bases)


def _class_name(error: BaseException) -> str:
    return str(_builtin_attribute(type, type(error), "__name__"))


def _builtin_attribute(base: type, instance: object, name: str) -> Any:
    """Read an attribute as a built-in base class defines it, whatever its subclasses override."""
    return vars(base)[name].__get__(instance)
