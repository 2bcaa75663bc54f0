"""A program that reads aggregates gets right answers after a fork, and after its session ends."""

import pytest
from sqlalchemy import text

from tests.support import interpreter
from tests.support.batch_harness import BatchHarness
from tests.support.component import component
from tests.support.project import environment

FORK_IN_C = "ctypes.PyDLL(None).fork"  # Like uWSGI, it runs none of Python's hooks.
each_fork = pytest.mark.parametrize(
    "fork", [pytest.param("os.fork", marks=pytest.mark.long), FORK_IN_C]
)

READ_AT_IMPORT = """
import ctypes, os, sys
from contextlib import suppress
import sqlalchemy as sa
from worker import compose, read_settings

component = compose(read_settings())
database = component.read_database()
things = component.queries("thing", database)
ids = [view.id for view in things.views.list()]
"""


def run(database, program):
    url = database.url.render_as_string(hide_password=False)
    database.dispose()
    variables = environment(
        DATABASE_URL=url, AGGREGATES="tests.sample.things", PYTHONWARNINGS="ignore"
    )
    result = interpreter.script(READ_AT_IMPORT + program, variables)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.mark.slow
@each_fork
def test_children_and_grandchildren_each_get_the_aggregate_that_they_ask_for(database, fork):
    for _ in range(4):
        BatchHarness(database).thing()
    program = f"""
first = {fork}() == 0
things.get(ids[0])
own_id = ids[2 * first + ({fork}() == 0)]
right = sum(things.get(own_id).id == own_id for _ in range(200))
database.dispose()
os.write(1, b"%d " % right)
"""
    assert run(database, program).split() == ["200"] * 4


@each_fork
def test_a_child_leaves_the_open_transactions_of_its_parent_alone(postgresql, fork):
    BatchHarness(postgresql).thing()
    program = f"""
transaction_id = sa.text("SELECT txid_current()")
with database.engine.connect() as first, database.engine.connect() as second:
    before = first.scalar(transaction_id)
    if {fork}() == 0:
        print(len(things.views.list()))
        with suppress(sa.exc.InterfaceError):
            print(second.scalar(transaction_id))
        sys.exit()
    os.wait()
    print(first.scalar(transaction_id) == before)
"""
    assert run(postgresql, program).split() == ["1", "True"]


@pytest.mark.slow
def test_a_child_sees_changes_in_sqlite_after_its_parent_has_ended(sqlite):
    BatchHarness(sqlite).thing()
    program = """
import subprocess
from tests.sample.thing_table import things as table

parent_ended, parent_runs = os.pipe()
if os.fork():
    os._exit(0)
os.close(parent_runs)
os.read(parent_ended, 1)
writer = "import sqlite3, sys; c = sqlite3.connect(sys.argv[1]); c.executescript(sys.argv[2])"
for value in "abc":
    update = f"UPDATE {table.name} SET value = '{value}'"
    subprocess.run([sys.executable, "-c", writer + "; c.close()", database.url.database, update])
    print(things.get(ids[0]).value)
"""
    assert run(sqlite, program).split() == ["a", "b", "c"]


def test_a_query_reconnects_after_its_idle_session_has_ended(postgresql):
    thing_id = BatchHarness(postgresql).thing()
    ours = component(postgresql)
    with ours.read_database() as reader:
        things = ours.queries("thing", reader)
        ((session,),) = reader.read(text("SELECT pg_backend_pid()"))
        assert postgresql.read(text(f"SELECT pg_terminate_backend({session}, 5000)")) == [(True,)]
        assert things.get(thing_id).id == thing_id
