"""Refuses the use of the database by a connection other than the held one.

Its write would outlast a rollback, and its read would miss a commit of the code.
"""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import Any

from persistence.engine.django_connections import connections_of_django, wrapping_statements
from persistence.engine.errors import NotReproducible
from persistence.held.connection import HeldConnection
from persistence.held.examination import may_write, read_identity
from persistence.held.statements import read_statements
from persistence.held.transactions import Transactions

_MESSAGE = (
    "The code uses a second engine or alias for its database, or a connection that it has opened"
    " before the command. That is outside the command's transaction. Use only what the service has"
    " as `database`, or move the work to a task."
)
_IDENTITY_KEY = "ddd_component_identity"


class SecondConnections:
    """Checks the statements that one command sends by other connections."""

    def __init__(self, held: HeldConnection, transactions: Transactions) -> None:
        self._held = held
        self._transactions = transactions

    def needs_held_connection(self, sql: str, dialect_name: str) -> bool:
        """Tell whether a statement may run on no other, if it is for the same database."""
        database = self._held.database
        if dialect_name != database.engine.name:
            return False
        writes = (each.written_tables or may_write(database, each) for each in read_statements(sql))
        return self._transactions.has_committed_write or any(writes)

    def refuse_same_database(self, driver: Any, cache: dict[Any, Any]) -> None:
        """End the command if a connection leads to its database. `cache` belongs to that one."""
        if _IDENTITY_KEY not in cache:
            cache[_IDENTITY_KEY] = read_identity(driver, self._held.database.engine.name)
        self._held.open()
        if cache[_IDENTITY_KEY] == self._held.facts.identity:
            self._held.end_with(NotReproducible(_MESSAGE))

    @contextmanager
    def watching_django(self, held_alias: str | None) -> Iterator[None]:
        """Check this thread's connections of Django during a block, if the project uses it."""
        with ExitStack() as watches:
            for wrapper in connections_of_django():
                if wrapper.alias != held_alias:
                    check = partial(self._check_and_execute, wrapper, {})
                    watches.enter_context(wrapping_statements(wrapper, check))
            yield

    def _check_and_execute(
        self, wrapper: Any, cache: dict[Any, Any], execute: Callable[..., Any], sql: Any, *rest: Any
    ) -> Any:
        if self.needs_held_connection(str(sql), wrapper.vendor):
            self.refuse_same_database(wrapper.connection, cache)
        return execute(sql, *rest)
