"""What a command sets for its transaction or its session does not reach the next command."""

import pytest
from sqlalchemy import func, select

from tests.support.program_model import ledger
from tests.support.program_steps import (
    ENTERS_TENANT,
    TENANT,
    WAYS_TO_TENANT,
    ask,
    execute,
    function,
    insert,
    insert_by_statement,
    reject,
)
from tests.support.programs import OK, REJECTED, Program, cart, check

READ_TENANT = ask(select(func.current_setting("app.tenant", True)))


@pytest.mark.parametrize("way", WAYS_TO_TENANT)
def test_the_rows_of_a_command_without_a_tenant_do_not_go_to_that_of_another(postgresql, way):
    batch = [
        cart(insert(ledger, id=1)),
        cart(listener=[WAYS_TO_TENANT[way], insert_by_statement(ledger, id=2)], id=2),
        cart(insert(ledger, id=3), id=3),
        cart(insert_by_statement(ledger, id=4), id=4),
    ]
    stored = {"ledger.id": [1, 3, 4], "tenant.ledger.id": [2]}
    check(postgresql, Program(batch, [TENANT, ENTERS_TENANT]), stored=stored)


@pytest.mark.parametrize(
    "call",
    [func.set_config("app.tenant", "ann", False), func.name_tenant()],
    ids=["set_config", "a stored function"],
)
def test_a_setting_for_the_session_ends_with_its_command(postgresql, call):
    setting = execute(select(call))
    batch = [cart(setting, READ_TENANT), cart(READ_TENANT), cart(setting, reject())]
    schema = [function("name_tenant()", "SET app.tenant = 'ann'; RETURN 1", "VOLATILE")]
    program = Program(batch, schema, later=[cart(READ_TENANT)])
    check(postgresql, program, [["ann"], [0], REJECTED, [0]])


def test_a_search_path_for_the_session_does_not_take_the_rows_of_later_commands(postgresql):
    setting = execute(select(func.set_config("search_path", "tenant, public", False)))
    batch = [cart(setting, insert_by_statement(ledger, id=1)), cart(insert(ledger, id=2))]
    program = Program(batch, [TENANT], later=[cart(insert(ledger, id=3))])
    check(postgresql, program, [OK] * 3, {"ledger.id": [2, 3], "tenant.ledger.id": [1]})
