"""Inspects a PostgreSQL server for `worker doctor`: settings, transactions and replication.

Every function here may raise `PersistenceError`.

Only members of `pg_monitor` see the states in `pg_stat_replication`. Every role sees the names of
the connections and the setting `synchronous_standby_names`, so these are compared.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import REGCLASS

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors

# Seconds from which a transaction is reported, because it holds back VACUUM.
LONG_TRANSACTION_SECONDS = 300.0

# Both read the component's schema, or all visible ones if it has none. They put that schema before
# each name, because an operator's session does not search it.
_SELECT_SEQUENCE_USAGE = sa.text("""
    SELECT concat_ws('.', quote_ident(own), sequencename),
        CAST(last_value AS float8) / max_value AS used
    FROM pg_sequences, CAST(:schema AS name) AS own
    WHERE coalesce(schemaname = own, schemaname = ANY (current_schemas(false)))
        AND last_value IS NOT NULL
    ORDER BY used DESC
""")
_SELECT_TABLE_SIZES = sa.text("""
    SELECT relname, concat_ws('.', quote_ident(own), relname) AS "table", n_live_tup AS live,
        n_dead_tup AS dead, pg_total_relation_size(relid) AS size
    FROM pg_stat_user_tables, CAST(:schema AS name) AS own
    WHERE coalesce(schemaname = own, schemaname = ANY (current_schemas(false))) ORDER BY relname
""")

STANDBY_NAME_WILDCARD = "*"
# These programs use the protocol of a standby, but are no servers that could be promoted.
BACKUP_PROGRAMS = frozenset(
    {"pg_basebackup", "pg_receivewal", "barman_receive_wal", "barman_streaming_backup"}
)

_STANDBY_COUNT_AND_NAMES_PATTERN = re.compile(
    r"\s*(?:(?:first|any)\s+)?(\d+)\s*\((.*)\)\s*", re.IGNORECASE | re.S
)
_STANDBY_NAME_PATTERN = re.compile(r'"((?:[^"]|"")*)"|([^\s,"]+)')

_SELECT_SYNC_STANDBY_SETTING = sa.text(
    "SELECT current_setting('synchronous_standby_names'), pg_is_in_recovery()"
)
_SELECT_TABLE_LOCK = sa.text("""
    SELECT relation FROM pg_locks
    JOIN pg_database ON pg_database.oid = pg_locks.database JOIN pg_class ON pg_class.oid = relation
    WHERE datname = current_database() AND locktype = 'relation' AND relpersistence <> 't'
        AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')
    LIMIT 1
""")
# Only logical replication connects to a database.
_SELECT_REPLICATION_CONNECTIONS = sa.text("""
    SELECT sender.application_name, activity.datid IS NULL, sender.state,
        CAST(pg_current_wal_lsn() - sender.flush_lsn AS bigint)
    FROM pg_stat_replication AS sender JOIN pg_stat_activity AS activity USING (pid)
    ORDER BY sender.application_name
""")
_SELECT_IDLE_REPLICATION_SLOTS = sa.text("""
    SELECT slot_name::text FROM pg_replication_slots
    WHERE slot_type = 'physical' AND NOT active ORDER BY slot_name
""")


def read_postgres_server_settings(database: Database) -> dict[str, str]:
    """Return the server's version and durability settings, without this session's overrides."""
    names = ["server_version", "synchronous_commit", "fsync", "full_page_writes"]
    query = sa.text("SELECT name, reset_val FROM pg_settings WHERE name = ANY (:names)")
    return dict(map(tuple, database.read(query, {"names": names})))


def is_any_table_locked(database: Database) -> bool:
    """Tell whether a session keeps others from writing to a whole table, or waits to do so."""
    return not database.is_postgresql or bool(database.read(_SELECT_TABLE_LOCK))


def has_durable_storage_service(database: Database) -> bool:
    """Tell whether a storage service keeps the commits, as on Neon, and not the server's disk."""
    ((safekeepers,),) = database.read(sa.text("SELECT current_setting('neon.safekeepers', true)"))
    return bool(safekeepers)


def read_oldest_snapshot(database: Database) -> str | None:
    """Return the id of the oldest transaction whose deleted rows PostgreSQL must keep, if any.

    A session, a standby or a replication slot may hold it. Every user may see this much of them.
    """
    query = sa.text("""
        SELECT CAST(horizon AS text) FROM (
            SELECT backend_xmin AS horizon FROM pg_stat_activity
            WHERE datname = current_database() OR datname IS NULL
            UNION ALL SELECT xmin FROM pg_replication_slots
        ) AS holders
        WHERE age(horizon) > 0 ORDER BY age(horizon) DESC LIMIT 1
    """)
    with translate_driver_errors(), database.autocommit_connection() as connection:
        horizon: str | None = connection.scalar(query)
    return horizon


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


def read_sequence_usage(database: Database) -> Sequence[Any]:
    """Return the name of each sequence, and the fraction of its range that is used."""
    return database.read(_SELECT_SEQUENCE_USAGE, {"schema": database.schema})


def find_lagging_sequences(database: Database) -> list[Any]:
    """Find sequences that would repeat an id. Return each name, last value and highest used id.

    A sequence is left out if the user may not read it, or its column. Inserting needs neither.
    """
    lagging: list[Any] = []
    with translate_driver_errors(), database.engine.connect() as connection:
        quote_table = connection.dialect.identifier_preparer.format_table
        for table in metadata.sorted_tables:
            id_column = table.autoincrement_column
            if id_column is None:
                continue
            sequence_name = sa.func.pg_get_serial_sequence(quote_table(table), id_column.name)
            is_readable = sa.and_(
                sa.func.has_sequence_privilege(sequence_name, "SELECT, USAGE"),
                sa.func.has_column_privilege(quote_table(table), id_column.name, "SELECT"),
            )
            if not connection.scalar(sa.select(is_readable)):
                continue
            sequence = sa.cast(sequence_name, REGCLASS)
            last_value = sa.func.coalesce(sa.func.pg_sequence_last_value(sequence), 0)
            highest_id = sa.func.max(id_column)
            query = sa.select(sequence_name, last_value, highest_id).having(highest_id > last_value)
            lagging += connection.execute(query)
    return lagging


def estimate_table_sizes(database: Database) -> list[Any]:
    """Estimate the `live` and `dead` rows of each `table`, and its `size` in bytes with indexes."""
    rows = database.read(_SELECT_TABLE_SIZES, {"schema": database.schema})
    return [row for row in rows if row.relname in metadata.tables]


@dataclass(frozen=True)
class SynchronousStandbys:
    """The setting `synchronous_standby_names`: a commit waits for `required` of these names."""

    required: int = 0
    names: tuple[str, ...] = ()

    @classmethod
    def parse(cls, setting: str) -> SynchronousStandbys:
        """Parse `synchronous_standby_names`: `a, b`, `2 (a, b)`, `FIRST 2 (…)` or `ANY 2 (…)`."""
        with_count = _STANDBY_COUNT_AND_NAMES_PATTERN.fullmatch(setting)
        listed = with_count[2] if with_count else setting
        names = tuple(
            bare or quoted.replace('""', '"')
            for quoted, bare in _STANDBY_NAME_PATTERN.findall(listed)
        )
        if not names:
            return cls()
        return cls(int(with_count[1]) if with_count else 1, names)

    def among(self, application_names: Iterable[str]) -> list[str]:
        """Return those standby names that `synchronous_standby_names` lists, ignoring case."""
        listed = {name.lower() for name in self.names}
        return [
            name for name in application_names if listed & {name.lower(), STANDBY_NAME_WILDCARD}
        ]


@dataclass(frozen=True)
class StandbyProgress:
    """How far a connected standby has followed its primary.

    Attributes:
        name: Its `application_name`.
        state: Its `state` in `pg_stat_replication`, such as `catchup`.
        lag_bytes: The size of the log that it has not stored yet, or None if it has not told.
    """

    name: str
    state: str
    lag_bytes: int | None

    @property
    def is_streaming(self) -> bool:
        return self.state == "streaming"


@dataclass(frozen=True)
class ReplicationStatus:
    """The replication status of a primary PostgreSQL server: its standbys and idle slots.

    Attributes:
        synchronous: The standbys for which commits wait.
        standbys: The `application_name` of each connected standby.
        other_receivers: The `application_name` of logical subscribers and backup programs.
        idle_slots: The replication slots of standbys that are not connected.
        progress: That of each connected standby. Empty if the user may not read it.
    """

    synchronous: SynchronousStandbys
    standbys: tuple[str, ...] = ()
    other_receivers: tuple[str, ...] = ()
    idle_slots: tuple[str, ...] = ()
    progress: tuple[StandbyProgress, ...] = ()


def read_replication_status(database: Database) -> ReplicationStatus | None:
    """Read a PostgreSQL server's replication status, or return None if it is a standby itself.

    Raises:
        PersistenceError: The query failed.
    """
    ((setting, is_standby),) = database.read(_SELECT_SYNC_STANDBY_SETTING)
    if is_standby:
        return None
    standbys: list[str] = []
    other_receivers: list[str] = []
    progress: list[StandbyProgress] = []
    for name, is_physical, state, lag_bytes in database.read(_SELECT_REPLICATION_CONNECTIONS):
        if not is_physical or name in BACKUP_PROGRAMS:
            other_receivers.append(name)
            continue
        standbys.append(name)
        if state is not None:
            progress.append(StandbyProgress(name, state, lag_bytes))
    idle_slots = tuple(name for (name,) in database.read(_SELECT_IDLE_REPLICATION_SLOTS))
    synchronous = SynchronousStandbys.parse(setting)
    return ReplicationStatus(
        synchronous, tuple(standbys), tuple(other_receivers), idle_slots, tuple(progress)
    )
