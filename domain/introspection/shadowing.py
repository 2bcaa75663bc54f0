"""Finds methods under `@handles` whose names hide a part of the base class that is needed."""

import ast
from collections.abc import Collection, Iterator
from inspect import getsource
from typing import Any

from domain.command_handler import CommandHandler
from domain.introspection import DefinitionError
from domain.introspection.annotations import signature
from domain.introspection.attributes import qualified_class_name
from domain.introspection.reflection import methods_decorated_with_handles

_NAMES_THAT_THE_WORKER_USES = frozenset({"commands", "events", "handle"})
# A handler that does not call one of these may use its name, as earlier releases allowed.
_NAMES_THAT_HANDLERS_CALL = frozenset({"register", "removed", "saved", "unchanged", "unregister"})


def check_command_handler_names(handler: type[Any]) -> None:
    """Raise `DefinitionError` if a method hides a part of `CommandHandler` that is in use."""
    needed = set(_NAMES_THAT_THE_WORKER_USES)
    hidden = _NAMES_THAT_HANDLERS_CALL.intersection(methods_decorated_with_handles(handler))
    needed.update(name for name in hidden if _calls_hidden_method(handler, name))
    check_names_are_not_hidden(handler, CommandHandler, needed)


def check_names_are_not_hidden(handler: type[Any], base: type[Any], names: Collection[str]) -> None:
    """Raise `DefinitionError` if a method under `@handles` has one of these names of its base."""
    for name in methods_decorated_with_handles(handler):
        if name in names:
            raise DefinitionError(
                f"{qualified_class_name(handler)}.{name} is under `@handles`, but hides"
                f" `{base.__name__}.{name}`, which this handler needs. Rename the method, for"
                f" example to `on_{name}`: its name is not part of any message."
            )


def _calls_hidden_method(handler: type[Any], name: str) -> bool:
    """Tell whether the handler has a call `self.<name>(...)` that is meant for the base class.

    That is a call in the constructor, where no command exists, or one whose arguments do not fit
    the method under `@handles`. Any other call may pass a command on to that method.
    """
    method_signature = signature(getattr(handler, name))
    for function in _method_definitions(handler):
        for call in _calls_on_self(function, name):
            if function.name == "__init__":
                return True
            keywords = {keyword.arg: None for keyword in call.keywords if keyword.arg}
            has_unpacked_keywords = len(keywords) < len(call.keywords)
            bind = method_signature.bind_partial if has_unpacked_keywords else method_signature.bind
            try:
                bind("self", *call.args, **keywords)
            except TypeError:
                return True
    return False


def _method_definitions(handler: type[Any]) -> Iterator[ast.FunctionDef]:
    """Yield the syntax trees of a handler's methods, except those without source code."""
    members: dict[str, Any] = {}
    for base in reversed(handler.__mro__):
        if base not in CommandHandler.__mro__:
            members |= vars(base)
    for member in members.values():
        try:
            source = getsource(member)
            # The block keeps indented code valid, also with multi-line strings.
            tree = ast.parse(f"if True:\n{source}" if source[0].isspace() else source)
        except (OSError, TypeError, SyntaxError):
            continue  # not a function, or one that was not defined by `def` in a file
        definition = tree.body[0].body[0] if isinstance(tree.body[0], ast.If) else tree.body[0]
        if isinstance(definition, ast.FunctionDef):
            yield definition


def _calls_on_self(function: ast.FunctionDef, name: str) -> Iterator[ast.Call]:
    for node in ast.walk(function):
        if isinstance(node, ast.Call) and ast.unparse(node.func) == f"self.{name}":
            yield node
