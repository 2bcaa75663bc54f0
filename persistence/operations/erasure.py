"""People: what they have done to the component, and what its tables still know of one of them.

Rows of the audit are added, and never changed. They can only lose words of who is forgotten, in
whose place `FORGOTTEN` stands, and go when they are old.
"""

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Any
from uuid import UUID

import sqlalchemy as sa

from persistence import tables
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.operations.paging import pages
from persistence.operations.texts import Sought
from persistence.tables import MACHINERY, PERSONAL, audit, inbox

PAGE = 100  # rows that are read at a time: each may have a megabyte

# What goes whole. Of commands, ids, digests and states stay in the inbox.
_CONTENTS = tables.dead_letters, inbox, tables.senders
_REMARKS = tables.dead_letter_groups, tables.operations, audit  # lose only the texts that say it
ON_THEIR_WAY = tables.retries, tables.outbox  # wait to be sent, and are deleted then
_SEARCHED = *ON_THEIR_WAY, *_CONTENTS, *_REMARKS


class Traces:
    """What the tables say of one person, who is known by a text or an id.

    Rows are read by their keys, some at a time, and compared here: no database knows every way to
    write a text, and none is locked meanwhile. Every method may raise a `PersistenceError`.
    """

    def __init__(self, database: Database, component: str, reader: Database, text: str) -> None:
        """`reader`: the same database, for long looks."""
        self._database = database
        self._reader = reader
        self._component = component
        self._sought = Sought(text)

    def count(self, searched: Iterable[sa.Table] = _SEARCHED) -> Counter[str]:
        """Return how many rows of these tables say it, by the name of the table."""
        counts = Counter({table.name: sum(map(len, self._matches(table))) for table in searched})
        return +counts  # without zeros

    def count_of_aggregates(self) -> Counter[str]:
        """Return it for the tables of the aggregates, and for ids of removed ones: all stay."""
        with driver_errors(), self._reader.engine.connect() as connection:
            existing = sa.inspect(connection).get_table_names()
        others = [t for t in metadata.sorted_tables if t not in MACHINERY and t.name in existing]
        return self.count([*others, tables.removed])

    def waiting(self) -> list[UUID]:
        ids = (row.command_id for rows in self._matches(tables.retries) for row in rows)
        return [*dict.fromkeys(UUID(text) for text in ids if text)]

    def erase(self) -> None:
        """Take away what says it, but for messages on their way."""
        for table in (*_CONTENTS, *_REMARKS):
            for rows in self._matches(table):
                with driver_errors(), self._database.engine.begin() as connection:
                    for row in rows:  # in the order of their keys, as everybody changes them
                        connection.execute(self._erasure(table, row))

    def _erasure(self, table: sa.Table, row: sa.Row[Any]) -> sa.Executable:
        key = {"key_component": self._component, **row._asdict()}
        is_row = [column == key[f"key_{column.name}"] for column in table.primary_key]
        if table is inbox:
            return table.update().values(outcome=sa.null()).where(*is_row)
        if table in _CONTENTS:
            return table.delete().where(*is_row)
        values = self._remarks_without(table, row)
        if table is audit and self._database.is_postgresql:
            masked = sa.cast(values["parameters"], sa.JSON)
            return sa.select(sa.func.audit_masked(row.key_id, masked))
        return table.update().values(values).where(*is_row)

    def _matches(self, table: sa.Table) -> Iterator[Sequence[sa.Row[Any]]]:
        """Give the rows that say it: what is personal as text or bytes, and behind it the key."""
        personal = [c for c in table.c if c.info == PERSONAL or table not in MACHINERY]
        # The rows of one component differ in the rest of the key.
        rest = (c for c in table.primary_key if table not in MACHINERY or c.name != "component")
        key = [column.label(f"key_{column.name}") for column in rest]
        searched = (
            c if isinstance(c.type, sa.LargeBinary) else sa.cast(c, sa.Text).label(c.key)
            for c in personal
        )
        query = sa.select(*searched, *key)
        if table in MACHINERY:
            column = table.c.component
            # Where it is no part of the key, an index of it would have the rows sorted each time.
            owner = column if column.primary_key else column.concat("")
            query = query.where(owner == self._component)
        if table is inbox:
            query = query.where(inbox.c.outcome.is_not(sa.null()))
        for rows in pages(self._reader, query, PAGE, *key) if key else self._streamed(query):
            if table in _REMARKS:
                matches = [row for row in rows if self._remarks_without(table, row)]
            else:
                matches = [row for row in rows if self._sought.is_in(*row[: len(personal)])]
            if matches:
                yield matches

    def _streamed(self, query: sa.Select[Any]) -> Iterator[Sequence[sa.Row[Any]]]:
        """Give the rows of a table without a key, of which none says where the next begin."""
        with driver_errors(), self._reader.engine.connect() as connection:
            yield from connection.execution_options(yield_per=PAGE).execute(query).partitions()

    def _remarks_without(self, table: sa.Table, row: sa.Row[Any]) -> dict[str, Any]:
        """Return new values for the columns that say it. In JSON, only texts can."""
        values = {}
        for column in (column for column in table.c if column.info == PERSONAL):
            if self._sought.is_in(text := row._mapping[column.key]):
                old = json.loads(text) if isinstance(column.type, sa.JSON) else text
                if (new := self._sought.without(old)) != old:
                    values[column.key] = new
        return values
