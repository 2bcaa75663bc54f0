"""The history on a database that release 0.5 has written, whose inbox has no subjects."""

import json
import re
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Engine, event

from persistence.engine.database import Database
from persistence.schema.migrating import apply_migrations
from tests.support.waiting import wait_for
from tests.upgrades.commands import create, update
from tests.upgrades.release import STORED_WORK, Release

WITHOUT_SUBJECTS = Release("7b8521ac")
NAME = "Ada Lovelace"
INCOMPLETE = "may be incomplete"


@pytest.fixture(params=[pytest.param("sqlite", marks=pytest.mark.long), "postgresql"])
def kind(request):
    return request.param


@pytest.fixture
def system(kind, make_bare_system, request):
    system = make_bare_system(request.getfixturevalue(f"{kind}_database"))
    WITHOUT_SUBJECTS.declare(system, "4")
    return system


@pytest.fixture
def known(kind, system):
    return WITHOUT_SUBJECTS.left_behind(kind, system)


def apply(system, *commands):
    expected = system.count("inbox") + len(commands)
    system.sender().send(commands)
    wait_for(lambda: system.count("inbox") == expected, "the commands")


def history(system, any_id):
    return json.loads(system.call("history", any_id, "--json"))


def versions(timeline):
    return [event["version"] for entry in timeline["entries"] for event in entry["events"]]


def copy_rows(system, condition="true", recorded_at="recorded_at"):
    """Insert rows of the inbox again, under new ids, and with only the columns of release 0.5."""
    is_sqlite = system.database_url.startswith("sqlite")
    new_id = "lower(hex(randomblob(16)))" if is_sqlite else "gen_random_uuid()"
    columns = "component, digest, status, attempt, outcome"
    system.execute(
        f"INSERT INTO inbox (command_id, recorded_at, {columns})"
        f" SELECT {new_id}, {recorded_at}, {columns} FROM inbox WHERE {condition}"
    )


def is_settled(known):
    return f"command_id = '{UUID(known['settled']['body']['command_id']).hex}'"


def test_the_migration_fills_subjects_and_later_rows_without_one_are_reported(kind, system, known):
    # A waiting command has no outcome that could name its subject.
    system.execute("DELETE FROM retries")
    system.execute("DELETE FROM inbox WHERE status = 'retrying'")
    system.call("migrate")
    migrated = history(system, known["entity"])
    assert versions(migrated) == list(range(1, 23))
    assert INCOMPLETE not in str(migrated["notes"])
    rejected = system.query("SELECT subject_id FROM inbox WHERE status = 'rejected'")
    assert len(rejected) == 2
    for (entity,) in rejected:
        assert [entry["state"] for entry in history(system, entity)["entries"]] == ["rejected"]

    now = "CURRENT_TIMESTAMP || '.000000'" if kind == "sqlite" else "now()"
    copy_rows(system, is_settled(known), recorded_at=now)
    assert INCOMPLETE in str(history(system, known["entity"])["notes"])
    found = json.loads(system.call("republish", "--since", "3650d", "--dry-run", "--json"))
    assert found["incomplete"] == system.count("inbox", "status = 'applied'")

    system.start("consume")
    new_entity = str(uuid4())
    system.sender().send([create(new_entity)])
    wait_for(lambda: system.count("inbox", f"subject_id = '{new_entity}'"), "the new entity")
    assert "older release" not in str(history(system, new_entity)["notes"])


@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_the_migration_gives_an_ended_task_the_subject_of_its_cause(system, kind):
    WITHOUT_SUBJECTS.left_behind(f"{kind}{STORED_WORK}", system)
    ((cause_id, text),) = system.query(
        "SELECT command_id, CAST(outcome AS TEXT) FROM inbox"
        " WHERE CAST(outcome AS TEXT) LIKE '%aggregate-id%' ORDER BY recorded_at LIMIT 1"
    )
    outcome = json.dumps({"headers": {}, "cause_id": str(UUID(str(cause_id)))})
    system.execute(
        f"INSERT INTO inbox VALUES ('{system.name}', '{uuid4().hex}', 'task', 'applied', 1,"
        f" '{outcome}', CURRENT_TIMESTAMP)"
    )
    with Database(system.database_url) as database:
        apply_migrations(database)
    headers = json.loads(text)["headers"]
    subject = system.query("SELECT subject_type, subject_id FROM inbox WHERE digest = 'task'")
    assert subject == [(headers["aggregate-type"], headers["aggregate-id"])]


@pytest.mark.parametrize("kind", ["postgresql"])
@pytest.mark.usefixtures("known")
def test_no_migration_builds_an_index_in_a_way_that_stops_commands(system):
    statements = []

    def note(_connection, _cursor, statement, *_):
        statements.append(statement)

    event.listen(Engine, "before_cursor_execute", note)
    try:
        with Database(system.database_url) as database:
            apply_migrations(database)
    finally:
        event.remove(Engine, "before_cursor_execute", note)
    pattern = re.compile(r"CREATE .*INDEX .* ON (inbox|retries|outbox|dead_letters) ")
    builds = [statement for statement in statements if pattern.match(statement)]
    assert any("ix_inbox_subject" in statement for statement in builds)
    assert [statement for statement in builds if "CONCURRENTLY" not in statement] == []


def test_the_migration_fills_only_the_latest_rows_of_a_large_inbox(system, known):
    system.execute(f"DELETE FROM inbox WHERE NOT {is_settled(known)}")
    for _ in range(15):
        copy_rows(system)
    system.call("migrate")
    assert system.query("SELECT count(*), count(subject_id) FROM inbox") == [(2**15, 20_000)]


@pytest.mark.long
def test_a_row_with_a_subject_and_an_erased_outcome_is_in_no_history_and_is_not_republished(system):
    system.call("migrate")
    system.work()
    entity = str(uuid4())
    renaming = update(entity, NAME)
    apply(system, create(entity), renaming)
    assert NAME in str(history(system, entity))
    wait_for(lambda: system.count("outbox") == 0, "the events")
    system.stop("relay")

    # This is all that the `forget` of release 0.5 does to a row.
    is_renaming = f"command_id = '{UUID(renaming.command_id).hex}'"
    system.execute(f"UPDATE inbox SET outcome = NULL WHERE {is_renaming}")
    assert NAME not in str(history(system, entity))
    assert history(system, renaming.command_id)["entries"] == []
    assert "Forgotten, and left out" in system.call("republish", "--since", "1h", "--yes")
    assert NAME not in str(system.query("SELECT body FROM outbox"))
