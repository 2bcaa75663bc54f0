"""Shows the statements of a thread's connections of Django. Django is no dependency."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any


def connections_of_django() -> Iterator[Any]:
    """Yield this thread's connection for each alias, if the project uses Django."""
    if not ("django.db" in sys.modules and sys.modules["django.conf"].settings.configured):
        return
    connections = sys.modules["django.db"].connections
    for alias in connections:
        # The code cannot use an alias whose driver is missing.
        with suppress(sys.modules["django.core.exceptions"].ImproperlyConfigured):
            yield connections[alias]


@contextmanager
def wrapping_statements(connection: Any, wrapper: Callable[..., object]) -> Iterator[None]:
    # `execute_wrapper` would remove the last one, which the code may add meanwhile.
    connection.execute_wrappers.insert(0, wrapper)
    try:
        yield
    finally:
        connection.execute_wrappers.remove(wrapper)
