"""Each command finds its handler and its dependencies as they would be made for it alone."""

import pytest
from sqlalchemy import Sequence, text

from tests.support.databases import sqlite_by_default
from tests.support.program_model import CARTS_SUM, LEDGER_SUM, ledger
from tests.support.program_steps import (
    DRAW_NUMBER,
    ask,
    collect_in_dict,
    collect_in_list,
    collect_in_set,
    count_in_handler,
    insert,
    insert_by_statement,
    reject,
    show_given,
)
from tests.support.programs import OK, REJECTED, Program, cart, check, kiosk, observe_commits

__all__ = ["sqlite_by_default"]

DRAW_BY_TEXT = text("UPDATE receipts SET amount = amount + 1 WHERE id = 2 RETURNING amount")


class Bus:
    def __init__(self):
        self.subscribers = []


@pytest.mark.parametrize("draw", [DRAW_NUMBER, DRAW_BY_TEXT], ids=["statement", "text"])
def test_each_command_gets_a_number_of_its_own_from_a_factory(database, draw):
    program = Program([cart(show_given())] * 3, dependencies=[ask(draw)])
    check(database, program, [["[2]"], ["[3]"], ["[4]"]], {"receipts.amount": [1, 4]})


@pytest.mark.parametrize("way", [insert, insert_by_statement], ids=["insert", "statement"])
def test_a_factory_counts_the_rows_of_earlier_commands(database, way):
    program = Program(
        [cart(show_given(), way(ledger, amount=1))] * 3, dependencies=[ask(LEDGER_SUM)]
    )
    check(database, program, [["[0]"], ["[1]"], ["[2]"]])


def test_a_factory_counts_the_rows_that_another_kind_of_aggregate_has_added(database):
    batch = [cart(show_given()), kiosk(listener=[insert(ledger, amount=1)]), cart(show_given())]
    check(database, Program(batch, dependencies=[ask(LEDGER_SUM)]), [["[0]"], OK, ["[1]"]])


def test_a_factory_sees_the_aggregates_that_earlier_commands_have_saved(database):
    program = Program([cart(show_given())] * 3, dependencies=[ask(CARTS_SUM)])
    check(database, program, [["[0]"], ["[1]"], ["[2]"]])


@pytest.mark.parametrize(
    "change", [collect_in_list(), collect_in_dict(), collect_in_set(), count_in_handler()], ids=repr
)
def test_a_handler_keeps_nothing_of_an_earlier_command(database, change):
    batch = [cart(change), cart(change, id=2), cart(change, reject()), cart(change, id=3)]
    check(database, Program(batch), [[1], [1], REJECTED, [1]])


def test_a_handler_with_state_costs_no_commit(database):
    assert observe_commits(database, Program([cart(collect_in_list())] * 3)).commits == [0, 0, 0]


def test_a_handler_with_state_is_the_only_subscriber_of_its_bus(database):
    def subscribe(scope):
        scope.handler.given[0].subscribers.append(scope.handler)

    def count_subscribers(scope):
        scope.handler.lines.append("tea")
        return len(scope.handler.given[0].subscribers)

    program = Program(
        [cart(count_subscribers)] * 4, dependencies=[lambda _: Bus()], constructor=[subscribe]
    )
    check(database, program, [[1]] * 4)


def test_a_handler_can_draw_from_a_sequence(postgresql):
    schema = ["CREATE SEQUENCE numbers; GRANT ALL ON SEQUENCE numbers TO PUBLIC"]
    program = Program([cart(ask(Sequence("numbers")))], schema)
    assert observe_commits(postgresql, program).result.outcomes == [[1]]
