"""What projects do with a unit of work also works beside a command that runs alone."""

import sys
from contextlib import closing, suppress
from contextvars import ContextVar
from dataclasses import replace
from datetime import timedelta
from decimal import Decimal, localcontext
from importlib import import_module
from weakref import WeakKeyDictionary

import pytest
from sqlalchemy import event, text
from structlog.testing import capture_logs

from domain.follow_ups import FollowUp
from tests.sample.things import THING
from tests.support.component import settings
from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_model import (
    CLERK,
    Invoice,
    Receipt,
    carts,
    ledger,
    trail,
    visits,
)
from tests.support.program_steps import (
    ask_sum,
    assign,
    execute,
    insert,
    insert_by_statement,
    redefine,
    reject,
    set_clerk,
    show,
)
from tests.support.programs import (
    OK,
    REJECTED,
    Program,
    Runner,
    cart,
    cases,
    check,
    kiosk,
)
from worker.composition import compose

__all__ = ["sqlite_by_default"]

RUNS_ALONE = kiosk(execute(carts.update().where(carts.c.id == 0).values(total=0)))


def test_an_object_can_be_read_after_its_batch(database):
    def read_kept(scope):
        kept = scope.runner.kept
        if not kept:
            kept["receipt"] = scope.unit.session.get(Receipt, 1)
        return kept["receipt"].amount

    batch = [cart(read_kept), RUNS_ALONE, cart(), RUNS_ALONE, cart(read_kept)]
    check(database, Program(batch, earlier=batch), [[1], OK, OK, OK, [1]] * 2)


@on_both
@pytest.mark.parametrize("mapping", ["plain", "lines"])
def test_a_handler_can_insert_a_row_for_its_new_aggregate_and_read_another_table(database, mapping):
    first, second = (cart(insert(ledger, id=id), ask_sum("trail.amount"), id=id) for id in (3, 4))
    program = Program(
        [first, RUNS_ALONE, second], [redefine("ledger.id", "REFERENCES carts")], mapping
    )
    check(database, program, [[0], OK, [0]], {"ledger.id": [3, 4]})


def raise_amount(receipt):
    receipt.amount += 1


def count_items(invoice):
    return len(invoice.items)


@pytest.mark.parametrize(
    ("cls", "use", "outcome", "amount"),
    [(Receipt, raise_amount, OK, 7), (Invoice, count_items, [0], 1)],
    ids=["a change", "a lazy load"],
)
@pytest.mark.parametrize("last", [[], [kiosk()]], ids=["kept to the end", "dropped before it"])
def test_a_factory_can_empty_another_handler_s_cache(database, cls, use, outcome, amount, last):
    def load(scope):
        if not scope.runner.kept:
            scope.runner.kept["object"] = scope.unit.session.get(cls, 1)

    batch = [cart(load), *[cart(load, lambda scope: use(scope.runner.kept["object"]))] * 6, *last]
    program = Program(batch, factory=[lambda scope: scope.runner.kept.clear()])
    outcomes = [OK, *[outcome] * 6, *[OK] * len(last)]
    check(database, program, outcomes, {"receipts.amount": [amount, 1]})


def test_a_tally_of_a_factory_lasts_beyond_a_segment(database):
    def count(scope):
        scope.runner.kept["count"] += 1
        return scope.runner.kept["count"]

    (step,) = RUNS_ALONE.steps
    program = Program(
        [cart(count, step)] * 3, factory=[lambda scope: scope.runner.kept.update(count=0)]
    )
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert runner.in_batches(program).outcomes == [[1], [2], [3]]


ROUNDING = "import decimal; decimal.getcontext().rounding = decimal.ROUND_HALF_UP"
NEW_CONTEXT = "import decimal; decimal.setcontext(decimal.Context(rounding=decimal.ROUND_HALF_UP))"
SET_CLERK = "from tests.support.program_model import CLERK; CLERK.set(7)"


@pytest.mark.parametrize(
    ("source", "seen"), [(ROUNDING, "0.13 0"), (NEW_CONTEXT, "0.13 0"), (SET_CLERK, "0.12 7")]
)
@pytest.mark.parametrize("is_repeated_before", [False, True])
def test_what_an_import_sets_outlasts_a_repetition(
    database, tmp_path, monkeypatch, source, seen, is_repeated_before
):
    (tmp_path / "late_settings.py").write_text(source)
    monkeypatch.syspath_prepend(tmp_path)
    user = ContextVar("user")

    def load(scope):
        import_module("late_settings")

    def read(scope):
        return f"{round(Decimal('0.125'), 2)} {CLERK.get()}"

    def forget_import(scope):
        sys.modules.pop("late_settings", None)

    first = kiosk(lambda scope: user.set("ann") and None) if is_repeated_before else kiosk()
    repeats = kiosk(execute(text("UPDATE trail SET amount = 0")), reject())
    batch = [cart(), first, cart(load), repeats, cart(read)]
    program = Program(batch, earlier=[kiosk(forget_import)], later=[cart(read)])
    with localcontext(), closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert runner.in_batches(program).outcomes[-2:] == [[seen], [seen]]


def test_an_import_of_the_standard_library_keeps_no_variable_of_a_later_command(
    database, monkeypatch
):
    def load(scope):
        import_module("colorsys")

    monkeypatch.delitem(sys.modules, "colorsys", raising=False)
    program = Program([cart(insert(visits), load), kiosk(set_clerk(1))])
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert runner.in_batches(program).column("visits.clerk") == [0]


def test_a_handler_can_override_handle(database):
    audited = cart(after_handle=[insert(ledger, amount=1)])
    program = Program([audited, RUNS_ALONE, cart(after_handle=[reject()]), audited])
    check(
        database, program, [OK, OK, REJECTED, OK], {"ledger.amount": [1, 1], "carts.total": [2, 0]}
    )


def test_a_project_can_cache_an_object_by_its_unit_of_work(database):
    receipt_by_unit = WeakKeyDictionary()

    def raise_cached(scope):
        if scope.unit not in receipt_by_unit:
            receipt_by_unit[scope.unit] = scope.unit.session.get(Receipt, 1)
        receipt_by_unit[scope.unit].amount += 1

    batch = [cart(raise_cached), RUNS_ALONE, cart(raise_cached, listener=[raise_cached])]
    check(database, Program(batch), stored={"receipts.amount": [4, 1]})


@pytest.mark.parametrize("mapping", ["plain", "foreign", "lines"])
def test_a_listener_can_change_the_dto_after_the_save(database, mapping):
    batch = [
        cart(listener=[assign(seat=5)]),
        cart(show("seat")),
        RUNS_ALONE,
        cart(id=3, listener=[assign(seat=6)]),
    ]
    check(
        database, Program(batch, mapping=mapping), [OK, ["5"], OK, OK], {"carts.seat": [5, None, 6]}
    )


def test_a_default_can_read_a_context_variable_that_the_handler_has_set(database):
    steps = set_clerk(7), insert(visits)
    program = Program([cart(*steps), RUNS_ALONE, cart(*steps, id=3)], mapping="clerk")
    check(database, program, stored={"visits.clerk": [7, 7], "carts.clerk": [7, None, 7]})


@cases(
    ("definition",),
    both={"if it is missing": ("IF NOT EXISTS scratch (id integer)",)},
    postgresql={"for each transaction": ("scratch (id integer) ON COMMIT DROP",)},
)
def test_a_factory_can_create_a_temporary_table(database, definition):
    factory = [execute(text(f"CREATE TEMPORARY TABLE {definition}"))]
    use = kiosk(listener=[execute(text("INSERT INTO scratch VALUES (1)"))])
    program = Program([cart(), use, RUNS_ALONE, cart(), use], factory=factory)
    check(database, program, stored={"carts.total": [2, 0], "kiosks.total": [3]})


def test_a_factory_can_keep_its_unit_of_work_and_a_repository_for_others(database):
    def keep(scope):
        scope.runner.kept.update(
            unit=scope.unit, carts=scope.runner.cart_entry.repository(scope.unit)
        )

    def use(scope):
        kept = scope.runner.kept
        kept["unit"].insert(ledger, {"id": 1})
        other = kept["carts"].get(2)
        other.dto.total += 1
        kept["carts"].save(other, [])

    program = Program([RUNS_ALONE, cart(use)], factory=[keep])
    check(database, program, stored={"ledger.id": [1], "carts.total": [1, 1]})


@pytest.mark.parametrize("caught", [(), (Exception,)], ids=["raised", "caught"])
def test_a_handler_can_keep_the_session_until_a_factory_drops_it(database, caught):
    def add_receipt(scope):
        session = scope.runner.kept.setdefault("session", scope.unit.session)
        with suppress(*caught):
            session.add(Receipt(id=scope.command.number + 3))

    factory = [lambda scope: scope.runner.kept.clear()]
    program = Program([cart(add_receipt)] * 3, mapping="lines", factory=factory)
    check(database, program, stored={"receipts.id": [1, 2, 3, 4, 5]})


@pytest.mark.parametrize("place", ["an attribute", "a weak dictionary"])
def test_a_factory_can_leave_a_value_for_other_aggregates_in(database, place):
    by_unit = WeakKeyDictionary()

    def values(scope):
        return vars(scope.unit) if place == "an attribute" else by_unit.setdefault(scope.unit, {})

    batch = [RUNS_ALONE, cart(lambda scope: values(scope)["batch"])]
    check(
        database, Program(batch, factory=[lambda scope: values(scope).update(batch=7)]), [OK, [7]]
    )


@on_both
def test_a_factory_can_add_a_hook_to_the_connection(database):
    def add_hook(scope):
        @event.listens_for(scope.unit.session.connection(), "after_execute")
        def audit(connection, statement, *_):
            if getattr(statement, "table", None) is ledger:
                connection.execute(trail.insert().values(amount=1))

    program = Program([cart(insert_by_statement(ledger, id=1))] * 3, factory=[add_hook])
    with capture_logs() as logs:
        check(database, program, stored={"trail.amount": [1, 1, 1]})
    assert [line["event"] for line in logs].count("commands of this type commit alone") == 2


def test_factories_that_share_a_cache_are_all_called_for_a_new_segment(migrated_sqlite_url):
    subscribers = {}

    def subscribing(name):
        return lambda unit: subscribers.setdefault(unit, []).append(name) or print

    entry = replace(THING, listeners=(subscribing("first"), subscribing("second")))
    component = compose(settings(migrated_sqlite_url), [entry])
    subscribers.clear()  # The start has tried the factories.
    with component.database, component.open_batch() as batch:
        dispatcher = component.handlers(batch)
        batch.begin_next_segment()
        dispatcher.begin_segment()
    assert list(subscribers.values()) == [["first", "second"], ["first", "second"]]


def test_a_kept_repository_can_schedule_follow_ups_in_a_later_segment(database):
    def keep(scope):
        scope.runner.kept["carts"] = scope.runner.cart_entry.repository(scope.unit)

    def schedule(scope):
        follow_up = FollowUp(scope.command, timedelta(days=1), None)
        scope.runner.kept["carts"].schedule([follow_up])

    program = Program([RUNS_ALONE, cart(schedule)], factory=[keep])
    check(database, program, [OK, OK, "retrying"])
