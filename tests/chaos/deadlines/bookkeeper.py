"""Commands for the journal, which go among the orders, and the entries that they leave."""

from datetime import datetime
from typing import NamedTuple
from uuid import uuid4

from tests.support.foreign import SentCommand
from tests.support.system import System

WRITE = "journal.Write"
WRITE_FOR_TENANT = "journal.WriteForTenant"
WRITE_COUNT = "journal.WriteCount"
JOURNAL_ID = 1

_CREATE_TABLES = f"""
    CREATE TABLE journals (id bigint PRIMARY KEY, length bigint NOT NULL, version integer NOT NULL);
    INSERT INTO journals VALUES ({JOURNAL_ID}, 0, 1);
    CREATE TABLE entries (
        command_id uuid NOT NULL,
        position bigint NOT NULL,
        counted bigint,
        tenant text DEFAULT current_setting('app.tenant', true),
        created_at timestamptz NOT NULL DEFAULT now()
    )
"""
# The rows of the inbox that one transaction has written have the same `xmin`.
_SELECT_ENTRIES = """
    SELECT command_id::text, counted, nullif(tenant, ''), created_at, company
    FROM entries LEFT JOIN (
        SELECT command_id, count(*) OVER (PARTITION BY xmin::text) - 1 AS company FROM inbox
    ) AS commits USING (command_id)
    ORDER BY position
"""


class Entry(NamedTuple):
    """A row of the journal. `company` is the number of other commands in its transaction."""

    command_id: str
    counted: int | None
    tenant: str | None
    created_at: datetime
    company: int


def create_tables(system: System) -> None:
    system.execute(_CREATE_TABLES)


def new_commands(tenant: str) -> list[SentCommand]:
    """Return commands in an order in which each would notice the transaction of the one before."""
    contents = [(WRITE_FOR_TENANT, {"tenant": tenant}), (WRITE, {}), (WRITE, {}), (WRITE_COUNT, {})]
    return [
        SentCommand(type_, {"command_id": str(uuid4()), "journal_id": JOURNAL_ID, **content})
        for type_, content in contents
    ]


def read_entries(system: System) -> list[Entry]:
    return [Entry._make(row) for row in system.query(_SELECT_ENTRIES)]
