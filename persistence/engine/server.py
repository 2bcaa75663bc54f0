"""Inspect a PostgreSQL server for `worker doctor`: settings, transactions, sequences, table sizes.

Every function here may raise `PersistenceError`.
"""

from collections.abc import Sequence
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import REGCLASS

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors

# Seconds from which a transaction is reported, because it holds back VACUUM.
LONG_TRANSACTION_SECONDS = 300.0

# The name of each visible sequence, and the fraction of its range that is `used`.
SELECT_SEQUENCE_USAGE = sa.text("""
    SELECT sequencename, CAST(last_value AS float8) / max_value AS used FROM pg_sequences
    WHERE schemaname = ANY (current_schemas(false)) AND last_value IS NOT NULL ORDER BY used DESC
""")


def read_postgres_server_settings(database: Database) -> dict[str, str]:
    """Return the server's version and durability settings, without this session's overrides."""
    names = ["server_version", "synchronous_commit", "fsync", "full_page_writes"]
    query = sa.text("SELECT name, reset_val FROM pg_settings WHERE name = ANY (:names)")
    return dict(map(tuple, database.read(query, {"names": names})))


def long_transactions(database: Database) -> Sequence[Any]:
    """Return a description and the age in seconds of the oldest transactions that block VACUUM.

    Sessions that the database user may not see are missing.
    """
    query = sa.text("""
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
    return database.read(query, {"seconds": LONG_TRANSACTION_SECONDS})


def find_lagging_sequences(database: Database) -> list[Any]:
    """Find sequences that would repeat an id. Return each name, last value and highest used id."""
    lagging: list[Any] = []
    with translate_driver_errors(), database.engine.connect() as connection:
        quote_table = connection.dialect.identifier_preparer.format_table
        for table in metadata.sorted_tables:
            id_column = table.autoincrement_column
            if id_column is None:
                continue
            sequence_name = sa.func.pg_get_serial_sequence(quote_table(table), id_column.name)
            sequence = sa.cast(sequence_name, REGCLASS)
            last_value = sa.func.coalesce(sa.func.pg_sequence_last_value(sequence), 0)
            highest_id = sa.func.max(id_column)
            query = sa.select(sequence_name, last_value, highest_id).having(highest_id > last_value)
            lagging += [row for row in connection.execute(query) if row[0]]
    return lagging


def estimate_table_sizes(database: Database) -> list[Any]:
    """Estimate the `live` and `dead` rows of each `table`, and its `size` in bytes with indexes."""
    query = sa.text("""
        SELECT relname AS "table", n_live_tup AS live, n_dead_tup AS dead,
            pg_total_relation_size(relid) AS size FROM pg_stat_user_tables
        WHERE schemaname = ANY (current_schemas(false)) ORDER BY relname
    """)
    return [row for row in database.read(query) if row.table in metadata.tables]
