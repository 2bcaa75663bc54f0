"""Warns of handlers and listeners that write by Django's connection, outside their transaction."""

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from typing import Any

from worker.testing.summary import show_warning

_WRITE_PATTERN = re.compile(
    r"\b((INSERT( OR \w+| IGNORE)?|MERGE|REPLACE)\s+INTO"
    r"|DELETE\s+FROM|UPDATE\s.+?\sSET|TRUNCATE)\s",
    re.IGNORECASE | re.DOTALL,
)


class DjangoWriteWatch:
    """Warns once for each type of command."""

    def __init__(self) -> None:
        self._warned_types: set[str | None] = set()

    @contextmanager
    def watching(self, command_type: str | None) -> Iterator[None]:
        """Watch the statements that Django runs in this thread during a block."""
        wrapper = partial(self._execute, command_type)
        with ExitStack() as stack:
            for connection in _django_connections():
                # `execute_wrapper` would remove the last entry, which a library may add meanwhile.
                connection.execute_wrappers.append(wrapper)
                stack.callback(connection.execute_wrappers.remove, wrapper)
            yield

    def _execute(
        self, command_type: str | None, execute: Callable[..., object], sql: object, *rest: object
    ) -> object:
        if command_type not in self._warned_types and _WRITE_PATTERN.search(str(sql)):
            self._warned_types.add(command_type)
            show_warning(_advice(command_type))
        return execute(sql, *rest)


def _django_connections() -> list[Any]:
    if "django.db" not in sys.modules or not sys.modules["django.conf"].settings.configured:
        return []
    handler = sys.modules["django.db"].connections
    connections = []
    for alias in handler:
        # Nobody can write to a database whose driver is missing.
        with suppress(sys.modules["django.core.exceptions"].ImproperlyConfigured):
            connections.append(handler[alias])
    return connections


def _advice(command_type: str | None) -> str:
    return (
        f"A handler or listener of {command_type} writes by Django's connection. In production, a"
        " command can run again after a rollback, and each such write stays."
        " Move the write to a task, or use `unit_of_work.session`: see docs/how-to/projection.md."
        " An application service can have `database=connection` instead."
    )
