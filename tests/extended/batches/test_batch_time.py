"""Each command of an aggregate sees a later time than the one before it."""

import pytest
from sqlalchemy import func, select

from tests.support.databases import on_both, on_sqlite
from tests.support.program_model import history
from tests.support.program_steps import (
    CARTS_HAVE_HISTORY,
    add_line,
    ask,
    execute,
    history_table,
    insert_by_statement,
    record_default_time,
    record_default_time_by_statement,
    record_handlers_time,
    record_time,
    stamped_lines,
    trigger,
)
from tests.support.programs import Program, cart, check, kiosk, observe_commits

HISTORY = history_table()


@on_sqlite
def test_the_last_of_three_prices_stays_if_each_must_be_later_by_the_handlers_time(database):
    def set_price(scope):
        since = scope.dto.tags[0] if scope.dto.tags else ""
        now = scope.handler.now.isoformat(timespec="microseconds")
        if now > since:
            scope.dto.tags, scope.dto.seat = [now], scope.command.number

    result = observe_commits(database, Program([cart(set_price)] * 3)).result
    assert result.column("carts.seat") == [2, None]


@on_both
def test_the_handlers_time_rises_across_aggregates_and_stays_within_a_command(database):
    record = record_handlers_time()
    batch = [cart(record), kiosk(record, listener=[record]), cart(record, id=2)]
    check(database, Program(batch, [HISTORY]), stored={"history.stamp": [0, 1, 1, 2]})


def test_the_last_of_three_prices_stays_if_each_must_be_later_by_the_databases_time(postgresql):
    def set_price(note):
        later = history.update().where(history.c.stamp < func.now())
        return cart(execute(later.values(note=note, stamp=func.now())), type=0)

    earlier = [kiosk(insert_by_statement(history, owner="tea", note=0), type=1)]
    program = Program([set_price(note) for note in (1, 2, 3)], [HISTORY], earlier=earlier)
    check(postgresql, program, stored={"history.note": [3]})


@pytest.mark.parametrize(
    ("steps", "schema"),
    [
        ([record_time(func.now())], [HISTORY]),
        ([record_time(func.current_timestamp())], [HISTORY]),
        ([record_default_time()], [HISTORY]),
        ([record_default_time()], [history_table("CURRENT_TIMESTAMP")]),
        ([record_default_time()], [history_table("statement_timestamp()")]),
        ([record_default_time_by_statement()], [HISTORY]),
        ([], [HISTORY, CARTS_HAVE_HISTORY]),
    ],
    ids=[
        "now()",
        "current_timestamp",
        "a default",
        "current_timestamp as default",
        "statement_timestamp() as default",
        "a default in a statement",
        "a trigger",
    ],
)
def test_the_times_in_the_history_of_an_aggregate_rise(postgresql, steps, schema):
    check(postgresql, Program([cart(*steps)] * 3, schema), stored={"history.stamp": [0, 1, 2]})


def test_the_default_times_of_child_rows_rise(postgresql):
    batch = [cart(add_line(name), type=0) for name in ("a", "b", "c")]
    program = Program(batch, [stamped_lines()], "lines")
    check(postgresql, program, stored={"cart_lines.stamp": [0, 1, 2]})


def test_a_key_of_id_and_time_refuses_no_command(postgresql):
    schema = [HISTORY, "ALTER TABLE history ADD PRIMARY KEY (owner, stamp)"]
    program = Program([cart(record_default_time())] * 3, schema)
    check(postgresql, program, stored={"history.note": [0, 1, 2]})


def test_commands_that_see_the_time_share_a_commit_until_an_aggregate_comes_again(postgresql):
    record = record_default_time()
    batch = [cart(record, id=id) for id in (1, 2, 3, 1, 2, 2)]
    program = Program(batch, [HISTORY], earlier=[cart(record)])
    assert observe_commits(postgresql, program).commits == [0, 0, 0, 1, 1, 2]


def test_a_query_finds_what_is_valid_since_a_command_of_another_aggregate(postgresql):
    count = ask(select(func.count()).where(history.c.stamp <= func.now()))
    batch = [cart(count, record_handlers_time(), id=id) for id in (1, 2, 3)]
    check(postgresql, Program(batch, [HISTORY]), [[0], [1], [2]])


def test_the_times_that_a_named_trigger_gives_new_rows_rise(postgresql):
    schema = [history_table("NULL"), trigger("BEFORE INSERT ON history", "NEW.stamp := now()")]
    program = Program([cart(record_default_time())] * 3, schema, harmless_triggers=("fires",))
    check(postgresql, program, stored={"history.stamp": [0, 1, 2]})


def keep_time(scope):
    scope.handler.given = [scope.handler.now]


@pytest.mark.parametrize(
    "reader",
    [{"dependencies": [ask(select(func.now()))]}, {"constructor": [keep_time]}],
    ids=["a factory", "the constructor"],
)
def test_the_times_rise_that_are_read_before_the_commands(postgresql, reader):
    def record(scope):
        (stamp,) = scope.handler.given
        scope.unit.insert(history, {"owner": "cart", "note": scope.command.number, "stamp": stamp})

    program = Program([cart(record)] * 3, [HISTORY], **reader)
    check(postgresql, program, stored={"history.stamp": [0, 1, 2]})


def test_an_update_finds_what_is_valid_since_a_command_of_another_aggregate(postgresql):
    close = history.update().where(history.c.stamp <= func.now()).values(note=history.c.note + 10)
    batch = [cart(execute(close), record_handlers_time(), id=id) for id in (1, 2, 3)]
    check(postgresql, Program(batch, [HISTORY]), stored={"history.note": [11, 2, 20]})
