"""Runs the component's own statements on the held connection: a repository's, and the last one."""

import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import sqlalchemy as sa
from psycopg.types.json import set_json_loads

from persistence.engine.database import Transaction
from persistence.engine.errors import NotReproducible
from persistence.engine.time_zones import UtcLoader
from persistence.held.hold import Hold
from persistence.held.stand_ins import StandInCursor

_REPOSITORY_MESSAGE = (
    "A repository needs a `database` of SQLAlchemy with psycopg 3. Read the aggregate by"
    " `component.queries` instead."
)


class HeldTransaction(Transaction):
    """The real transaction of a hold, as the component's stores and repositories use it."""

    is_borrowed = True

    def __init__(self, hold: Hold) -> None:
        super().__init__(hold.connection.database)
        self._hold = hold
        self._own = _OwnCheckout(hold)

    def _connect(self) -> sa.Connection:
        checkout: Any = self._own
        return sa.Connection(self.database.engine, checkout).execution_options(begin=False)

    def begin_last_statement(self) -> None:
        """Let further statements name our schema, whatever search path the application has."""
        self._hold.connection.open()
        self._own.loads_aggregates = False
        if schema := self._hold.connection.facts.schema:
            self.connection.execution_options(schema_translate_map={None: schema})

    def begin_and_read(self, query: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
        return self.read(query, values)


class _OwnCheckout:
    """Stands for a `PoolProxiedConnection` of our engine. Only its hold ends the transaction."""

    is_valid = True
    broken = False  # psycopg2 lacks it.
    _connection_record = None

    def __init__(self, hold: Hold) -> None:
        self._hold = hold
        self.driver_connection = self.dbapi_connection = self
        self.loads_aggregates = True

    def __getattr__(self, name: str) -> Any:
        return getattr(self._hold.connection.open(), name)

    def cursor(self) -> StandInCursor:
        held = self._hold.connection
        cursor = held.call(held.open().cursor)
        if self.loads_aggregates and held.database.is_postgresql:
            if not self._hold.serves_repositories:
                held.end_with(NotReproducible(_REPOSITORY_MESSAGE))
            cursor.adapters.register_loader("timestamptz", UtcLoader)
            set_json_loads(json.loads, cursor)
        return StandInCursor(cursor, self, self._run)

    def _run(self, sql: str, parameters: object, send: Callable[[], Any]) -> Any:
        self._hold.connection.raise_if_ended()
        self._hold.transactions.note_own_statement()
        return self._hold.connection.call(send)

    def rollback(self, *_: object, **__: object) -> None:
        """Leave that to the hold."""

    commit = close = invalidate = _close_special = rollback
