"""Checks that no committed command would be lost if PostgreSQL failed over to a standby."""

from collections.abc import Iterable

from persistence.config.hosts import may_connect_to_standby
from persistence.engine.database import Database
from persistence.engine.replication import PostgresReplicationStatus, read_replication_status
from worker.operations.doctor.findings import DATABASE_CHECK_SUBJECT, CheckFinding, FindingIterator


def check_postgres_failover_setup(database: Database) -> FindingIterator:
    """Check that a PostgreSQL failover would lose no commits. May raise `PersistenceError`."""
    if may_connect_to_standby(database.url):
        yield DATABASE_CHECK_SUBJECT.warning(
            "DATABASE_URL may connect to a standby. It names several hosts, and the first that"
            " accepts the connection is used.",
            "Add target_session_attrs=read-write to DATABASE_URL.",
        )
    replication = read_replication_status(database)
    if replication is not None:
        yield check_replication_is_synchronous(replication)


def check_replication_is_synchronous(replication: PostgresReplicationStatus) -> CheckFinding:
    """Check that PostgreSQL's replication, if any, is synchronous and has enough standbys."""
    setting = replication.synchronous
    confirming = setting.among(replication.standbys + replication.other_receivers)
    if len(confirming) < setting.required:
        return DATABASE_CHECK_SUBJECT.wrong(
            "Commits are blocked by a missing standby."
            f" synchronous_standby_names requires {setting.required} of"
            f" {_join_names(setting.names)}. Connected: {_join_names(confirming) or 'none'}.",
            "Start the standby, or correct synchronous_standby_names."
            " See docs/how-to/database-failover.md.",
        )
    synchronous = setting.among(replication.standbys)
    if synchronous:
        return DATABASE_CHECK_SUBJECT.ok(
            f"Replication is synchronous: commits wait for {setting.required} of"
            f" {_join_names(setting.names)}. Connected: {_join_names(synchronous)}."
        )
    slots = [f"slot {name}, not connected" for name in replication.idle_slots]
    standbys = [*replication.standbys, *slots]
    if standbys:
        return DATABASE_CHECK_SUBJECT.warning(
            "A failover can lose acknowledged commands."
            f" PostgreSQL has standbys ({'; '.join(standbys)}), and none is synchronous.",
            "Name each standby that may be promoted in synchronous_standby_names. See"
            " docs/how-to/database-failover.md.",
        )
    return DATABASE_CHECK_SUBJECT.ok("PostgreSQL reports no standby.")


def _join_names(names: Iterable[str]) -> str:
    return ", ".join(names)
