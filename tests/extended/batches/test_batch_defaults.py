"""An application's table with defaults needs no ORM, and gets the rows that the ORM would write."""

from contextlib import closing
from decimal import Decimal

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import Session, object_session

from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_model import (
    CARTS_SUM,
    LEDGER_SUM,
    WITH_ORM,
    WITHOUT_ORM,
    Address,
    ledger,
)
from tests.support.program_steps import (
    CARTS_ARE_AUDITED,
    add,
    as_clerk,
    ask,
    ask_sum,
    assign,
    audit_of,
    flush,
    hook_carts,
    hook_session,
    in_savepoint,
    insert,
    redefine,
    refresh,
    reject,
    show,
    step,
    update_by_class,
)
from tests.support.programs import OK, Program, Runner, cart, cases, kiosk, observe_commits

__all__ = ["sqlite_by_default"]

BOOK = insert(ledger, amount=1), ask(LEDGER_SUM)  # The query has new carts written early.


@step
def is_in_session(scope):
    return object_session(scope.dto) is not None


@step
def save_cart_without_event(scope):
    repository = scope.runner.cart_entry.repository(scope.unit)
    repository.save(repository.get(1), [])


@step
def save(scope):
    repository = scope.handler.repository
    repository.save(repository._aggregate_class(scope.dto), [])


@step
def forget_value(scope, name):
    del vars(scope.dto)[name]


def run(database, program):
    """Return the result in batches, which must be that of single commands and of the ORM."""
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        result = runner.in_batches(program)
        assert result == runner.one_by_one(program) == runner.by_orm(program)
    assert not result.failures
    return result


@pytest.mark.parametrize("mapping", [*WITHOUT_ORM, *WITH_ORM])
def test_the_orm_is_kept_only_if_it_has_work_to_do(database, mapping):
    program = Program([cart(is_in_session(), *BOOK)], mapping=mapping)
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert runner.in_batches(program).outcomes == [[mapping in WITH_ORM, 1]]


@on_both
def test_each_default_applies_and_each_command_gets_its_update(database):
    batch = [cart(id=id) for id in (1, 2, 3, 1, 2, 3, 1)]
    result = run(database, Program(batch, mapping="unmapped onupdate"))
    names = "level", "scalar", "called", "computed", "of_server", "edited"
    assert [result.tables["carts"][2][name] for name in names] == [1, "EUR", 0, 4, 5, "yes"]
    assert result.column("carts.edits") == [3, 2, 1]


@on_both
def test_a_function_is_called_for_each_row(database):
    program = Program([cart(id=id) for id in (1, 2, 3, 4)], mapping="numbered")
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert len(set(runner.in_batches(program).column("carts.number"))) == 4


@on_both
def test_a_default_reads_no_variable_that_a_later_command_sets_for_its_sql(database):
    batch = [cart(id=3), cart(id=4, listener=[as_clerk(7, *BOOK)]), cart(id=5)]
    result = run(database, Program(batch, mapping="defaults"))
    assert result.column("carts.called")[2:] == [0, 7, 0]


def test_the_time_as_a_default_is_noticed_after_a_harmless_update(postgresql):
    observed = observe_commits(postgresql, Program([cart(id=1), cart(id=3)], mapping="made now"))
    assert "carts.made" in str(observed.logs)


@cases(
    ("program",),
    either={
        "a save without a change": (
            Program([kiosk(save_cart_without_event())], [CARTS_ARE_AUDITED], "unmapped onupdate"),
        ),
        "an equal value of another type": (
            Program(
                [cart(assign(price=price)) for price in (Decimal(5), 5)],
                [audit_of("price")],
                "defaults",
            ),
        ),
        "a save after an early insert": (
            Program([cart(save(), *BOOK, id=3)], [audit_of("seat")], "defaults"),
        ),
        "a trigger of a column with onupdate": (
            Program(
                [cart(), kiosk(ask_sum("trail.amount"))], [audit_of("edits")], "unmapped onupdate"
            ),
        ),
    },
)
def test_an_update_names_the_columns_that_the_orm_would_name(database, program):
    run(database, program)


@cases(
    ("steps", "id"),
    either={
        "a flush": ([flush(), ask(CARTS_SUM)], 1),
        "a refresh": ([refresh()], 1),
        "a savepoint": ([in_savepoint(assign(seat=1), reject())], 1),
        "an update by the class": ([update_by_class(seat=2), show("seat")], 1),
        "an expression": ([assign(seat=sa.func.abs(-3))], 1),
        "None for a default": ([assign(level=None)], 3),
        "no value": ([forget_value("level")], 3),
        "a hook by the handler": ([hook_carts("before_update")], 1),
    },
)
def test_a_handler_that_relies_on_the_orm_gets_it_from_then_on(database, steps, id):
    program = Program(
        [cart(*steps, id=id)],
        [redefine("carts.level", "DEFAULT 8")],  # The database would take a NULL.
        "defaults",
        later=[cart(is_in_session(), id=2)],
    )
    assert run(database, program).outcomes[1] == [True]


@pytest.mark.parametrize("hook", [hook_carts("load"), hook_carts("before_update"), hook_session()])
def test_a_hook_that_a_factory_adds_sees_the_aggregate(database, hook):
    result = run(database, Program([cart(show("level"))] * 2, mapping="defaults", factory=[hook]))
    assert result.outcomes[1] != ["8"]


def test_a_hook_of_all_sessions_sees_the_aggregate(database):
    seen = []

    def note(session, instance):
        seen.append(instance.id)

    program = Program([cart()], mapping="defaults")
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        sa.event.listen(Session, "loaded_as_persistent", note)
        runner.at_end.callback(sa.event.remove, Session, "loaded_as_persistent", note)
        assert runner.in_batches(program).outcomes == [OK]
    assert seen == [1]


@pytest.mark.parametrize("id", [1, 3], ids=["stored", "new"])
def test_an_aggregate_may_refer_to_an_object_that_its_command_adds(postgresql, id):
    key = redefine("carts.seat", "REFERENCES receipts (id)")
    run(postgresql, Program([cart(add(Address, id=77), assign(seat=77), id=id)], [key], "defaults"))


def test_an_onupdate_may_name_a_column_that_the_update_sets(postgresql):
    result = run(postgresql, Program([cart(), cart(id=2)], mapping="previous total"))
    assert result.column("carts.previous") == [0, 0]
