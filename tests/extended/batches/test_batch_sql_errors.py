"""An error of a command's own SQL is that command's failure, and no outage."""

import pytest
import sqlalchemy as sa
from sqlalchemy import func, select, text

from tests.support.databases import on_postgresql
from tests.support.program_model import ledger
from tests.support.program_steps import ask, ask_sum, insert
from tests.support.programs import FAILED, OK, Program, cart, check

ENTRY = insert(ledger, amount=1)
with_missing = pytest.mark.parametrize(
    "use",
    [ask_sum("missing.amount"), ask(text("SELECT * FROM missing")), ask(select(func.missing()))],
    ids=["a table", "a table in text", "a function"],
)


@with_missing
@on_postgresql
def test_what_is_missing_uses_up_the_attempts_of_its_command(database, use):
    program = Program([cart(ENTRY), cart(ENTRY, use), cart(ENTRY)])
    check(database, program, [OK, FAILED, OK], {"ledger.amount": [1, 1], "carts.total": [2, 0]})


@with_missing
def test_a_handler_can_catch_the_error_around_a_savepoint(database, use):
    def try_it(scope):
        try:
            with scope.unit.session.begin_nested():
                return use(scope)
        except sa.exc.DBAPIError:
            return "caught"

    program = Program([cart(ENTRY), cart(try_it, ENTRY), cart(ENTRY)])
    check(database, program, [OK, ["caught"], OK], {"ledger.amount": [1, 1, 1]})
