"""What the database server says of itself, and what waits for the component.

Every function here may raise a `PersistenceError`.
"""

from collections.abc import Sequence
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import REGCLASS

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors

LONG = 300.0  # seconds that a transaction may take before it keeps others' rubbish too long
# The sequences of the tables that we see, and which share of each is `used`.
SEQUENCES = sa.text("""
    SELECT sequencename, CAST(last_value AS float8) / max_value AS used FROM pg_sequences
    WHERE schemaname = ANY (current_schemas(false)) AND last_value IS NOT NULL ORDER BY used DESC
""")


def settings(database: Database) -> dict[str, str]:
    """Return settings of a PostgreSQL where a session leaves them alone, as ours do not."""
    names = ["server_version", "synchronous_commit", "fsync", "full_page_writes"]
    query = sa.text("SELECT name, reset_val FROM pg_settings WHERE name = ANY (:names)")
    return dict(map(tuple, database.read(query, {"names": names})))


def long_transactions(database: Database) -> Sequence[Any]:
    """Return who has held back vacuum for long, and for how many seconds, as far as we may see."""
    holders = sa.text("""
        SELECT who, CAST(lasts AS float8) FROM (
            SELECT 'session ' || pid || ' ('
                || concat_ws(', ', usename, nullif(application_name, '')) || ')' AS who,
                extract(epoch FROM clock_timestamp() - xact_start) AS lasts
            FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()
                AND (backend_xmin IS NOT NULL OR backend_xid IS NOT NULL)
            UNION ALL
            SELECT 'prepared transaction ' || gid, extract(epoch FROM clock_timestamp() - prepared)
            FROM pg_prepared_xacts WHERE database = current_database()
        ) AS holders
        WHERE lasts > :seconds ORDER BY lasts DESC LIMIT 5
    """)
    return database.read(holders, {"seconds": LONG})


def behind(database: Database) -> list[Any]:
    """Return each sequence that is behind its table, with its last number and the largest id."""
    sequences: list[Any] = []
    with driver_errors(), database.engine.connect() as connection:
        quoted = connection.dialect.identifier_preparer.format_table
        for table in metadata.sorted_tables:
            if (key := table.autoincrement_column) is not None:
                name = sa.func.pg_get_serial_sequence(quoted(table), key.name)
                last = sa.func.coalesce(sa.func.pg_sequence_last_value(sa.cast(name, REGCLASS)), 0)
                query = sa.select(name, last, sa.func.max(key)).having(sa.func.max(key) > last)
                sequences += [row for row in connection.execute(query) if row[0]]
    return sequences


def rows(database: Database) -> list[Any]:
    """Estimate the `live` and `dead` rows of our tables, and their `size` in bytes with indexes."""
    estimates = sa.text("""
        SELECT relname AS "table", n_live_tup AS live, n_dead_tup AS dead,
            pg_total_relation_size(relid) AS size FROM pg_stat_user_tables
        WHERE schemaname = ANY (current_schemas(false)) ORDER BY relname
    """)
    return [row for row in database.read(estimates) if row.table in metadata.tables]


from persistence.operations.backlog import Backlog as Backlog  # noqa  TEMPORARY
from persistence.operations.activity import DIED as DIED  # noqa  TEMPORARY
from persistence.operations.activity import ENDED as ENDED  # noqa  TEMPORARY
from persistence.operations.backlog import MOST as MOST  # noqa  TEMPORARY
from persistence.operations.work_status import Work as Work  # noqa  TEMPORARY
from persistence.operations.backlog import backlog as backlog  # noqa  TEMPORARY
from persistence.operations.work_status import look_at_work as look_at_work  # noqa  TEMPORARY
from persistence.operations.activity import past as past  # noqa  TEMPORARY
