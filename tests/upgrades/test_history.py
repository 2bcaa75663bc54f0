"""The history on a database that release 0.5 has written, and that it still uses."""

import json
import re
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Engine, event

from persistence.engine.database import Database
from persistence.schema.migrating import apply_migrations
from tests.support.waiting import wait_for
from tests.upgrades.commands import create, update, where_it_is_there
from tests.upgrades.release import STORED_WORK, Release

pytestmark = [
    where_it_is_there,
    pytest.mark.parametrize("release", [Release("7b8521ac")], ids=lambda release: release.commit),
]
NAME = "Ada Lovelace"
INCOMPLETE = "may be incomplete"


@pytest.fixture(params=[pytest.param("sqlite", marks=pytest.mark.long), "postgresql"])
def system(request, make_bare_system, tmp_path):
    url = f"sqlite:///{tmp_path}/component.db"
    if request.param == "postgresql":
        url = request.getfixturevalue("postgresql_database")
    system = make_bare_system(url)
    system.declare()
    return system


def apply(system, *commands):
    expected = system.count("inbox") + len(commands)
    system.sender().send(commands)
    wait_for(lambda: system.count("inbox") == expected, "the commands")


def history(system, any_id):
    return json.loads(system.call("history", any_id, "--json"))


def versions(timeline):
    return [event["version"] for entry in timeline["entries"] for event in entry["events"]]


def test_the_migration_fills_subjects_and_later_rows_of_the_old_release_are_reported(system, old):
    system.call("migrate", root=old)
    system.start("consume", root=old)
    entity = str(uuid4())
    apply(system, update(entity, "too early"), create(entity), update(entity, "a\\u0000b"))
    system.call("migrate")
    migrated = history(system, entity)
    assert [entry["state"] for entry in migrated["entries"]].count("rejected") == 1
    assert (versions(migrated), INCOMPLETE in str(migrated["notes"])) == ([1, 2], False)

    apply(system, update(entity, "beside the new schema"))
    assert INCOMPLETE in str(history(system, entity)["notes"])
    found = json.loads(system.call("republish", "--since", "1h", "--dry-run", "--json"))
    assert (found["events"], found["incomplete"]) == (3, 3)

    system.stop("consume")
    system.start("consume")
    new_entity = str(uuid4())
    apply(system, create(new_entity))
    assert "older release" not in str(history(system, new_entity)["notes"])


@pytest.mark.parametrize("system", ["sqlite", "postgresql"], indirect=True)
def test_the_migration_gives_an_ended_task_the_subject_of_its_cause(system, release):
    kind = system.database_url.partition(":")[0].partition("+")[0]
    release.left_behind(f"{kind}{STORED_WORK}", system)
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


@pytest.mark.parametrize("system", ["postgresql"], indirect=True)
def test_no_migration_builds_an_index_in_a_way_that_stops_commands(system, old):
    system.call("migrate", root=old)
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


def test_the_migration_fills_only_the_latest_rows_of_a_large_inbox(system, old):
    system.call("migrate", root=old)
    system.start("consume", root=old)
    apply(system, create())
    new_id = (
        "lower(hex(randomblob(16)))" if "sqlite" in system.database_url else "gen_random_uuid()"
    )
    for _ in range(15):
        system.execute(
            f"INSERT INTO inbox SELECT component, {new_id}, digest, status, attempt, outcome,"
            " recorded_at FROM inbox"
        )
    system.call("migrate")
    assert system.query("SELECT count(*), count(subject_id) FROM inbox") == [(2**15, 20_000)]


@pytest.mark.parametrize("by_id", [False, True], ids=["text", "aggregate"])
@pytest.mark.long
def test_after_the_old_forget_neither_history_nor_republish_has_the_data(system, old, by_id):
    system.call("migrate")
    system.work()
    entity = str(uuid4())
    renaming = update(entity, NAME)
    apply(system, create(entity), renaming)
    assert NAME in str(history(system, entity))
    wait_for(lambda: system.count("outbox") == 0, "the events")
    system.stop("relay")

    words = (entity, "--aggregate-type", "entity") if by_id else (NAME,)
    system.call("forget", *words, "--yes", root=old)
    assert NAME not in str(history(system, entity))
    assert history(system, renaming.command_id)["entries"] == []
    assert "Forgotten, and left out" in system.call("republish", "--since", "1h", "--yes")
    assert NAME not in str(system.query("SELECT body FROM outbox"))
