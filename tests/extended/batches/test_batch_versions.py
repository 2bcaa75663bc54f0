"""The versions of foreign rows are checked once, and a later segment hides no wrong one."""

from contextlib import closing, suppress

import pytest
import sqlalchemy as sa

from tests.support.program_model import carts
from tests.support.program_steps import execute, step, trigger
from tests.support.programs import FAILED, OK, Program, Runner, cart, check, kiosk, observe_commits

# Only the first update of a cart without a seat keeps its old version.
KEEPS_VERSION = trigger(
    "BEFORE UPDATE ON carts",
    "IF NEW.total = 1 AND NEW.seat IS NULL THEN NEW.version := OLD.version; END IF",
)
ADDS_ONE = trigger("BEFORE UPDATE ON carts", "NEW.version := OLD.version + 1")
TOUCH = execute(carts.update().where(carts.c.id == 1).values(seat=1))


@step
def save_with_event(scope):
    handler = scope.handler
    root = handler.repository._aggregate_class
    event = root.Used(number=scope.command.number, total=0, tags=[], at=None)
    handler._save_aggregate_and_events(handler.saved(root(scope.dto), event), scope.command)


@step
def try_to_read_cart(scope):
    with suppress(Exception):
        scope.runner.cart_entry.repository(scope.unit).get(1)


def count_checks(database, program):
    statements = []
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        sa.event.listen(
            runner.database.engine,
            "before_cursor_execute",
            lambda _connection, _cursor, sql, *_: statements.append(sql),
        )
        assert not runner.in_batches(program).failures
    return sum(sql.startswith("SELECT carts.id, carts.version") for sql in statements)


@pytest.mark.parametrize("mapping", ["unmapped onupdate", "foreign lines"])
def test_several_segments_need_one_check(postgresql, mapping):
    batch = [cart(id=id) for id in (1, 2, 1, 2, 1, 2)]
    assert count_checks(postgresql, Program(batch, mapping=mapping)) == 1


@pytest.mark.parametrize(
    "later",
    [
        kiosk(),
        kiosk(execute(carts.delete().where(carts.c.id == 1))),
        kiosk(try_to_read_cart()),
    ],
    ids=["nothing", "a deletion", "a handler that catches the error"],
)
def test_a_wrong_version_of_an_earlier_segment_fails_its_command(postgresql, later):
    program = Program([cart(), later], [KEEPS_VERSION], "foreign")
    check(postgresql, program, [FAILED, OK])


def test_the_next_write_of_a_row_hides_no_wrong_version(postgresql):
    program = Program(
        [cart(), cart()], [KEEPS_VERSION], "unmapped onupdate", harmless_triggers=("fires",)
    )
    check(postgresql, program, [FAILED, FAILED])


def test_later_sql_does_not_make_up_for_a_lost_step(postgresql):
    program = Program(
        [cart(save_with_event()), kiosk(TOUCH)], [ADDS_ONE], "foreign", harmless_triggers=("fires",)
    )
    (failure,) = observe_commits(postgresql, program).result.failures
    assert "stored the version 2 instead of 3" in failure


@pytest.mark.parametrize("load", [[], [kiosk(try_to_read_cart())]], ids=["named", "by a handler"])
def test_later_sql_may_raise_a_version(postgresql, load):
    raise_version = execute(carts.update().values(version=carts.c.version + 1))
    program = Program([cart(), cart(id=2), kiosk(raise_version), *load, cart()], mapping="foreign")
    observed = observe_commits(postgresql, program)
    assert observed.result.column("carts.version") == [4, 3]
    assert set(observed.commits) == {0}
