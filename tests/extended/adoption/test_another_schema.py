"""A changed DATABASE_SCHEMA does not give a component a second, empty set of tables."""

import os
from subprocess import CalledProcessError, run
from uuid import uuid4

import pytest

from tests.support import pages
from tests.support.postgresql import WORKER, as_worker
from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tests.upgrades.commands import create
from tools.postgresql import postgresql_programs

ADD_COMMAND = """
    INSERT INTO "{}".inbox (component, command_id, digest, status, attempt, recorded_at)
    VALUES ('{}', gen_random_uuid(), '', 'applied', 1, now())
"""


@pytest.fixture
def system(make_system, postgresql_database):
    system = make_system(postgresql_database, AGGREGATES="worker.aggregates")
    system.execute(f"ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO {WORKER}")
    return system


def install(system, schema):
    system.call("migrate", DATABASE_SCHEMA=schema)
    system.execute(ADD_COMMAND.format(schema or "public", system.name))


def count_inboxes(system):
    return system.count("pg_tables", "tablename = 'inbox'")


@pytest.mark.parametrize(
    ("old", "new"), [("", "shop"), ("Shop-1", "shop"), ("shop", "")], ids=["set", "other", "unset"]
)
def test_migrate_refuses_until_it_is_told_that_the_component_is_new(system, old, new):
    install(system, old)
    schema_count = system.count("pg_namespace")
    with pytest.raises(CalledProcessError) as refused:
        system.call("migrate", DATABASE_SCHEMA=new)
    assert f"DATABASE_SCHEMA={old or 'public'}" in refused.value.stderr
    assert "adopt.md#move-the-tables" in refused.value.stderr
    assert (count_inboxes(system), system.count("pg_namespace")) == (1, schema_count)

    system.call("migrate", "--new", DATABASE_SCHEMA=new)
    system.call("migrate", DATABASE_SCHEMA=new)
    assert count_inboxes(system) == 2


def test_a_deadline_is_enough_for_a_refusal_but_unused_tables_are_not(system):
    system.call("migrate")
    system.call("migrate", DATABASE_SCHEMA="shop")
    system.execute(f"""
        INSERT INTO shop.retries (component, due_at, body, properties)
        VALUES ('{system.name}', '2999-01-01', '', '{{}}')
    """)
    with pytest.raises(CalledProcessError) as refused:
        system.call("migrate", DATABASE_SCHEMA="third")
    assert "set DATABASE_SCHEMA=shop." in refused.value.stderr


def test_a_schema_that_an_administrator_has_prepared_is_refused_too(system):
    install(system, "")
    system.execute("CREATE SCHEMA shop; CREATE TABLE shop.alembic_version (version_num text)")
    with pytest.raises(CalledProcessError, match="exit status 1"):
        system.call("migrate", DATABASE_SCHEMA="shop")
    assert count_inboxes(system) == 1


def test_inboxes_of_others_and_those_that_cannot_be_read_are_passed_over(system):
    install(system, "closed")
    system.execute(f"""
        REVOKE USAGE ON SCHEMA closed FROM {WORKER};
        CREATE SCHEMA private; CREATE TABLE private.inbox AS TABLE closed.inbox;
        REVOKE SELECT ON private.inbox FROM {WORKER};
        CREATE SCHEMA secured; CREATE TABLE secured.inbox AS TABLE closed.inbox;
        ALTER TABLE secured.inbox ENABLE ROW LEVEL SECURITY;
        CREATE SCHEMA shard; CREATE TABLE shard.inbox AS TABLE closed.inbox;
        UPDATE shard.inbox SET component = '{uuid4()}';
        CREATE SCHEMA mail; CREATE TABLE mail.inbox AS SELECT '{system.name}' AS component;
        CREATE SCHEMA shop AUTHORIZATION {WORKER}
    """)
    system.call("migrate", DATABASE_SCHEMA="shop", DATABASE_URL=as_worker(system.database_url))


def move_tables(database_url, old, new):
    script = pages.example("how-to/adopt.md", "move-tables")
    script = script.replace("=public", f"={old}").replace("=bookings", f"={new}")
    variables = {
        "DATABASE": database_url.replace("+psycopg", ""),
        "PATH": f"{postgresql_programs()}:{os.environ['PATH']}",
    }
    script = script.replace("seats,orders", "entities")
    run(script, shell=True, cwd=ROOT, env={**os.environ, **variables}, check=True)


@pytest.mark.parametrize(("old", "new"), [("public", "bookings"), ("shop", "My-shop")])
def test_the_page_moves_the_tables(system, old, new):
    first, second = create(), create()
    system.call("migrate", DATABASE_SCHEMA=old)
    system.sender().send([first])
    system.start("consume", DATABASE_SCHEMA=old)
    wait_for(lambda: system.count(f"{old}.inbox"), "the first command")
    system.stop("consume")

    move_tables(system.database_url, old, new)
    for catalog, column in ("pg_class", "relnamespace"), ("pg_proc", "pronamespace"):
        assert system.count(catalog, f"{column} = '{old}'::regnamespace") == 0
    assert system.count("pg_proc", f"prosrc LIKE '%{old}.audit%'") == 0

    for command in ("migrate", "declare"):  # The worker's entry in the audit runs the functions.
        system.call(command, DATABASE_SCHEMA=new)
    assert system.count(f'"{new}".audit', "action = 'declare'") == 1
    system.sender().send([first, second])
    system.start("consume", DATABASE_SCHEMA=new)
    wait_for(lambda: system.count(f'"{new}".inbox') == 2, "the second command")
    assert system.count(f'"{new}".outbox') == system.count(f'"{new}".entities') == 2
