"""Read which standbys a PostgreSQL server has, and for which of them its commits wait.

Only members of `pg_monitor` see the column `sync_state` of `pg_stat_replication`. Every role sees
the names of the connections and the setting `synchronous_standby_names`, so these are compared.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass

import sqlalchemy as sa

from persistence.engine.database import Database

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
# Only logical replication connects to a database.
_SELECT_REPLICATION_CONNECTIONS = sa.text("""
    SELECT sender.application_name, activity.datid IS NULL
    FROM pg_stat_replication AS sender JOIN pg_stat_activity AS activity USING (pid)
    ORDER BY sender.application_name
""")
_SELECT_IDLE_REPLICATION_SLOTS = sa.text("""
    SELECT slot_name::text FROM pg_replication_slots
    WHERE slot_type = 'physical' AND NOT active ORDER BY slot_name
""")


@dataclass(frozen=True)
class SynchronousStandbys:
    """The setting `synchronous_standby_names`: a commit waits for `required` of these names."""

    required: int = 0
    names: tuple[str, ...] = ()

    @classmethod
    def parse(cls, setting: str) -> "SynchronousStandbys":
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
class PostgresReplicationStatus:
    """The replication status of a primary PostgreSQL server: its standbys and idle slots.

    Attributes:
        synchronous: The standbys for which commits wait.
        standbys: The `application_name` of each connected standby.
        other_receivers: The `application_name` of logical subscribers and backup programs.
        idle_slots: The replication slots of standbys that are not connected.
    """

    synchronous: SynchronousStandbys
    standbys: tuple[str, ...] = ()
    other_receivers: tuple[str, ...] = ()
    idle_slots: tuple[str, ...] = ()


def read_replication_status(database: Database) -> PostgresReplicationStatus | None:
    """Read a PostgreSQL server's replication status, or return None if it is a standby itself.

    Raises:
        PersistenceError: The query failed.
    """
    ((setting, is_standby),) = database.read(_SELECT_SYNC_STANDBY_SETTING)
    if is_standby:
        return None
    standbys: list[str] = []
    other_receivers: list[str] = []
    for name, is_physical in database.read(_SELECT_REPLICATION_CONNECTIONS):
        if is_physical and name not in BACKUP_PROGRAMS:
            standbys.append(name)
        else:
            other_receivers.append(name)
    idle_slots = tuple(name for (name,) in database.read(_SELECT_IDLE_REPLICATION_SLOTS))
    synchronous = SynchronousStandbys.parse(setting)
    return PostgresReplicationStatus(
        synchronous, tuple(standbys), tuple(other_receivers), idle_slots
    )
