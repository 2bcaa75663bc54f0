"""What is told of the database, the relay and the work, on real servers."""

import re
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy import insert, make_url, text

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine import server
from persistence.engine.database import Database
from persistence.engine.process_locks import create_inter_process_lock
from persistence.outbox.store import relay_lock_and_channel_name
from persistence.tables import dead_letters, inbox, outbox, retries
from tests.support.component import settings
from tests.support.databases import on_sqlite
from tests.support.doctor import diagnosed, only_finding
from tests.support.postgresql import connect
from tests.support.waiting import wait_for
from tools.pgbouncer import pgbouncer
from tools.postgresql import PostgreSQLCluster
from tools.servers import server_folder
from worker.operations.doctor import examine
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port

BROKER_SUBJECTS = ("broker", "topology")
LETTER = {
    "reason": "",
    "errors": {},
    "attempts": [],
    "body": b"",
    "body_bytes": 0,
    "properties": {},
    "died_at": datetime.now(UTC) - timedelta(hours=3),
}


def on(database: Database | str, **changes: object) -> Settings:
    """The settings of a component on this database, whose broker is away."""
    url = (
        database
        if isinstance(database, str)
        else database.url.render_as_string(hide_password=False)
    )
    return settings(url, **changes)


def broken(who: Settings) -> list[str]:
    bad = ("wrong", "unknown", "warning")
    return [
        f.code for f in examine(who).findings if f.state in bad and f.subject not in BROKER_SUBJECTS
    ]


def execute(database: Database, statement: str) -> None:
    with database.engine.begin() as connection:
        connection.execute(text(statement))


def migrated_to(database: Database, revision: str) -> None:
    """Leave one revision in the database; a team's own migrations are a branch beside ours."""
    execute(database, "DELETE FROM alembic_version")
    execute(database, f"INSERT INTO alembic_version VALUES ('{revision}')")


def test_a_database_that_is_well_lacks_only_the_relay(database):
    assert broken(on(database)) == ["no-relay"]


@pytest.mark.parametrize(
    ("database", "at"), [("sqlite", "0001"), ("postgresql", "0009")], indirect=["database"]
)
def test_a_schema_that_is_behind_is_named(database, at):
    migrated_to(database, at)
    finding = only_finding(diagnosed(on(database), "schema-behind", f"at {at}"))
    assert (finding.state, finding.remedy) == ("wrong", "Run `python -m worker migrate`.")


def test_a_database_without_schema_is_behind(postgresql_database):
    assert (
        only_finding(diagnosed(on(postgresql_database), "schema-behind", "worker migrate")).state
        == "wrong"
    )


def test_a_file_that_is_missing_is_named_and_not_made(sqlite_database):
    assert (
        only_finding(
            diagnosed(on(sqlite_database), "schema-behind", "There is no file", "worker migrate")
        ).state
        == "wrong"
    )
    assert not Path(make_url(sqlite_database).database).exists()


@on_sqlite
def test_a_schema_that_is_ahead_is_no_fault(database):
    migrated_to(database, "9999")
    assert only_finding(diagnosed(on(database), "schema-ahead")).state == "warning"


def test_a_relay_that_works_is_found_and_left_alone(database):
    who = on(database)
    with database.autocommit_connection() as connection:
        its = create_inter_process_lock(
            database, connection, relay_lock_and_channel_name(who.component_name)
        )
        assert its.acquire(wait=False)
        assert not diagnosed(who, "no-relay")
        assert its.acquire(wait=False), "it was taken away"
        its.release()
        connection.invalidate()
    assert diagnosed(who, "no-relay")


def store_event(database: Database, who: Settings, seconds: float = 0) -> None:
    row = {
        "component": who.component_name,
        "type": "entity.Created",
        "body": "{}",
        "message_id": str(uuid4()),
        "correlation_id": str(uuid4()),
        "timestamp": int((datetime.now(UTC) - timedelta(seconds=seconds)).timestamp()),
        "headers": {},
    }
    with database.engine.begin() as connection:
        connection.execute(insert(outbox), row)


@on_sqlite
def test_a_relay_that_is_missing_while_the_outbox_fills_is_named(database):
    who = on(database)
    for _ in range(3):
        store_event(database, who)
    finding = only_finding(diagnosed(who, "no-relay", "outbox: 3."))
    assert "Start `python -m worker relay`" in finding.remedy


def test_an_event_that_waits_for_long_is_named(database):
    who = on(database)
    store_event(database, who, seconds=600)
    assert only_finding(diagnosed(who, "events-late", "outbox: 1", "10 min")).state == "wrong"


def test_what_others_have_in_the_same_tables_is_not_counted(database):
    store_event(database, on(database, component_name="others"), seconds=600)
    assert broken(on(database)) == ["no-relay"]


def test_a_retry_that_is_overdue_is_named(database):
    who = on(database)
    due = datetime.now(UTC) - timedelta(minutes=10)
    row = {"component": who.component_name, "due_at": due, "body": b"", "properties": {}}
    with database.engine.begin() as connection:
        connection.execute(insert(retries), {**row, "reason": "attempt"})
    assert (
        only_finding(diagnosed(who, "commands-overdue", "database: 1", "10 min")).state == "wrong"
    )


@on_sqlite
def test_dead_letters_are_counted_by_kind(database):
    who = on(database)
    died_at = datetime.now(UTC) - timedelta(hours=3)  # Not at the import: that may be long ago.
    row = {**LETTER, "component": who.component_name, "died_at": died_at}
    with database.engine.begin() as connection:
        for kind in ("failed", "failed", "malformed"):
            connection.execute(insert(dead_letters), {**row, "kind": kind})
    finding = only_finding(diagnosed(who, "dead-letters", "2 failed, 1 malformed", "3 h ago"))
    assert finding.state == "warning"


@on_sqlite
def test_dead_letters_are_told_by_their_cause_unless_it_is_on_hold(database):
    who = on(database)
    for fingerprint in ("f1", "f1", "f2"):
        letter = {**LETTER, "component": who.component_name, "fingerprint": fingerprint}
        with database.engine.begin() as connection:
            connection.execute(insert(dead_letters), {**letter, "kind": "failed", "type": "a.B"})
    DeadLetterGroups(database, who.component_name).annotate("f2", on_hold=True)
    finding = only_finding(
        diagnosed(who, "dead-letter-cause", "2 of 3 dead letters", "Kind: failed. Type: a.B")
    )
    assert "dead replay --group f1" in finding.remedy
    assert diagnosed(who, "dead-letter-cause", "f2") == []
    assert diagnosed(who, "dead-letters", "3 failed; 1 on hold or cancelled.")
    DeadLetterGroups(database, who.component_name).annotate("f1", on_hold=True)
    assert diagnosed(who, "dead-letters") == []
    assert [f.state for f in diagnosed(who, "dead-letters-silenced", "3 failed")] == ["ok"]


@on_sqlite
def test_what_died_of_its_body_is_to_be_corrected(database):
    who = on(database)
    letter = {**LETTER, "component": who.component_name, "fingerprint": "f1", "kind": "invalid"}
    with database.engine.begin() as connection:
        (died,) = connection.execute(insert(dead_letters), letter).inserted_primary_key
    finding = only_finding(diagnosed(who, "dead-letter-cause", "1 dead letter ", "Kind: invalid"))
    assert f"dead replay {died} --edit" in finding.remedy


def test_an_inbox_that_does_not_forget_is_named(database):
    who = on(database)
    row = {
        "component": who.component_name,
        "command_id": uuid4(),
        "digest": "",
        "status": "applied",
        "attempt": 1,
        "recorded_at": datetime.now(UTC) - timedelta(days=40),
    }
    with database.engine.begin() as connection:
        connection.execute(insert(inbox), row)
    assert (
        only_finding(diagnosed(who, "inbox-not-purged", "40 days", "DAYS is 30")).state == "warning"
    )


def test_a_server_that_forgets_what_it_has_committed_is_named(postgresql):
    name = postgresql.url.database
    with connect(postgresql.url) as connection:
        connection.execute(text(f'ALTER DATABASE "{name}" SET synchronous_commit = off'))
    finding = only_finding(diagnosed(on(postgresql), "synchronous-commit-off"))
    assert (finding.state, "RESET synchronous_commit" in finding.remedy) == ("wrong", True)


def test_a_pooler_that_shares_sessions_is_named(migrated_postgresql_url):
    with pgbouncer(migrated_postgresql_url, "transaction") as url:
        finding = only_finding(diagnosed(on(url), "database-unsuitable", "pooler"))
    assert (finding.state, "Set pool_mode = session" in finding.remedy) == ("wrong", True)


def test_an_encoding_that_cannot_hold_every_text_is_named(postgresql_server):
    with postgresql_server.database(encoding="SQL_ASCII") as url:
        finding = only_finding(diagnosed(on(url), "database-unsuitable", "SQL_ASCII"))
    assert (finding.state, "ENCODING 'UTF8'" in finding.remedy) == ("wrong", True)


@pytest.mark.parametrize(("shift", "words"), [("+", "ahead of"), ("-", "behind")])
def test_a_clock_that_is_a_minute_off_is_named(postgresql, shift, words):
    # Found before the server's own function, as it would be if the server's time were wrong.
    execute(
        postgresql,
        "CREATE FUNCTION clock_timestamp() RETURNS timestamptz LANGUAGE sql AS"
        f" $$ SELECT pg_catalog.clock_timestamp() {shift} interval '1 minute' $$",
    )
    path = {"options": "-c search_path=public,pg_catalog"}
    url = postgresql.url.update_query_dict(path).render_as_string(hide_password=False)
    finding = only_finding(diagnosed(on(url), "clocks-differ", f"{words} this machine's"))
    assert re.search(r"clock is (5\d|6\d) s", finding.sentence)
    assert (finding.state, "NTP" in finding.remedy) == ("wrong", True)


def test_a_long_transaction_is_named_by_its_session(postgresql, monkeypatch):
    with connect(postgresql.url) as other:
        other.execute(text("SET application_name = 'report'"))
        pid = other.scalar(text("SELECT pg_backend_pid()"))
        other.execute(text("BEGIN; CREATE TEMPORARY TABLE kept (id int)"))
        monkeypatch.setattr(server, "LONG_TRANSACTION_SECONDS", 0.0)
        finding = only_finding(
            diagnosed(on(postgresql), "long-transaction", f"session {pid} (", "report")
        )
    assert (finding.state, "pg_terminate_backend" in finding.remedy) == ("warning", True)


def test_a_sequence_that_ends_soon_is_named(postgresql):
    execute(postgresql, "CREATE SEQUENCE short MAXVALUE 100; SELECT setval('short', 95)")
    assert (
        only_finding(diagnosed(on(postgresql), "sequence-running-out", "short has used 95%")).state
        == "wrong"
    )


def test_a_sequence_that_began_anew_is_named_with_what_puts_it_right(postgresql):
    """Logical replication copies rows, but not where their sequences are."""
    for _ in range(3):
        store_event(postgresql, on(postgresql))
    execute(postgresql, "ALTER SEQUENCE outbox_id_seq RESTART")
    finding = only_finding(
        diagnosed(on(postgresql), "sequence-behind", "outbox_id_seq is at ", "values up to")
    )
    assert finding.state == "wrong"
    execute(postgresql, re.findall(r"SELECT [^)]*\)", finding.remedy)[0])
    assert diagnosed(on(postgresql), "sequence-behind") == []


def test_a_table_of_dead_rows_is_named(postgresql, monkeypatch):
    monkeypatch.setattr("worker.operations.doctor.postgresql.MAX_TOLERATED_DEAD_ROWS", 5)
    dead = text("SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = 'outbox'")
    with connect(postgresql.url) as connection:
        connection.execute(text("VACUUM outbox"))  # other tests have left some, and each look does
        connection.execute(
            text(
                "INSERT INTO outbox (component, type, body, message_id, correlation_id, timestamp,"
                " headers) SELECT 'x', '', '', '', '', 0, '{}' FROM generate_series(1, 10)"
            )
        )
        connection.execute(text("DELETE FROM outbox"))
        connection.execute(text("SELECT pg_stat_force_next_flush()"))
        wait_for(lambda: connection.scalar(dead) == 10, "its statistics")
    # Not how many: the doctor tries a write before, which may be counted by then.
    assert diagnosed(on(postgresql), "table-bloated", "table outbox ", " dead rows and ")


def test_a_database_that_only_reads_is_named(postgresql):
    name = postgresql.url.database
    with connect(postgresql.url) as connection:
        setting = f'ALTER DATABASE "{name}" SET default_transaction_read_only = on'
        connection.execute(text(setting))
    assert only_finding(diagnosed(on(postgresql), "writes-refused", "read-only")).state == "wrong"


def test_a_database_that_is_away_is_named_without_its_password():
    url = f"postgresql+psycopg://me:s3cret@127.0.0.1:{find_free_port()}/nowhere"
    finding = only_finding(diagnosed(on(url), "database-unavailable", "me:***@127.0.0.1"))
    assert finding.state == "wrong"
    assert "s3cret" not in str(finding)


@pytest.mark.server
def test_a_wrong_password_of_the_database_is_called_that_and_not_shown():
    with server_folder("postgresql") as folder:
        rules = folder / "hba.conf"
        rules.write_text(
            "host all postgres 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
        )
        cluster = PostgreSQLCluster(folder, settings={"hba_file": str(rules)})
        try:
            cluster.start()
            with connect(cluster.url()) as connection:
                connection.execute(text("CREATE ROLE me LOGIN PASSWORD 'right'"))
            url = cluster.url().replace("postgres@", "me:s3cret@")
            finding = only_finding(
                diagnosed(on(url), "database-unavailable", "password authentication failed")
            )
        finally:
            cluster.kill()
    assert (finding.state, "Check the server, DATABASE_URL" in finding.remedy) == ("wrong", True)
    assert "s3cret" not in str(finding)


@on_sqlite
def test_the_other_database_of_the_query_side_is_looked_at(database, tmp_path):
    copy = tmp_path / "copy.db"
    who = replace(on(database), read_database_url=f"sqlite:///{copy}")
    assert (
        only_finding(diagnosed(who, "read-database-unavailable", "There is no file")).state
        == "wrong"
    )
    assert not copy.exists()
