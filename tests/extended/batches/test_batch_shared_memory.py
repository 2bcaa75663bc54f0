"""A command gets what a load would give, whatever earlier ones of its batch have left in memory."""

from contextvars import ContextVar
from dataclasses import replace
from decimal import Decimal, getcontext, localcontext

import pytest
from sqlalchemy.orm import registry

from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_model import (
    CARTS,
    CARTS_SUM,
    CLERK,
    LEDGER_SUM,
    Invoice,
    Item,
    Receipt,
    items,
    ledger,
    visits,
)
from tests.support.program_steps import (
    BERLIN_NIGHT,
    CARTS_ARE_AUDITED,
    DOUBLE,
    RAISE_AMOUNTS,
    VERSION_TRIGGER,
    add,
    add_line,
    add_tags,
    ask,
    ask_sum,
    assign,
    change_unsaved_cart,
    count_items,
    drop_first_line,
    execute,
    flush_and_expire,
    insert,
    insert_by_statement,
    raise_receipt,
    redefine,
    reject,
    remove,
    set_clerk,
    show,
    tag,
    take_tags_of_cart,
    take_tags_of_command,
    trigger,
)
from tests.support.programs import (
    FAILED,
    OK,
    REJECTED,
    Program,
    cart,
    cases,
    check,
    kiosk,
)

__all__ = ["sqlite_by_default"]

plain_and_orm = pytest.mark.parametrize("mapping", ["plain", "lines"])
REPEATS_THE_BATCH = kiosk(execute(RAISE_AMOUNTS), reject())


@cases(
    ("batch",),
    either={
        "the next command": ([cart(take_tags_of_command()), cart(tag("cake"))],),
        "its own handler": ([cart(take_tags_of_command(), tag("cake")), cart()],),
    },
)
def test_a_repeated_command_has_its_list_as_before_a_change_by(database, batch):
    program = Program([*batch, REPEATS_THE_BATCH])
    check(database, program, [OK, OK, REJECTED], {"carts.tags": [["tea", "cake"], []]})


def test_a_rejected_change_of_an_object_without_equality_is_undone(database):
    def mark(scope):
        scope.dto.tally.marks.append(1)

    def count_marks(scope):
        scope.dto.total = len(scope.dto.tally.marks)

    batch = [cart(), cart(mark, reject()), cart(count_marks)]
    check(database, Program(batch, mapping="tally"), [OK, REJECTED, OK])


@plain_and_orm
def test_two_aggregates_do_not_share_a_list(database, mapping):
    batch = [cart(tag("tea")), cart(take_tags_of_cart(1), id=3), cart(tag("cake"))]
    check(
        database,
        Program(batch, mapping=mapping),
        stored={"carts.tags": [["tea", "cake"], [], ["tea"]]},
    )


@plain_and_orm
def test_a_saved_aggregate_does_not_share_a_list_with_the_project(database, mapping):
    def keep_tags(scope):
        scope.dto.tags = scope.runner.kept["tags"] = ["tea"]

    batch = [cart(keep_tags), kiosk(lambda scope: scope.runner.kept["tags"].clear())]
    check(database, Program(batch, mapping=mapping), stored={"carts.tags": [["tea"], []]})


@on_both
def test_an_object_stores_the_list_of_an_event_as_it_was(database):
    batch = [cart(tag("a"), listener=[add_tags(id)]) for id in (3, 4, 5)]
    check(
        database,
        Program(batch),
        stored={"receipts.tags": [None, None, ["a"], ["a"] * 2, ["a"] * 3]},
    )


@plain_and_orm
@pytest.mark.parametrize("first", [cart(), kiosk()], ids=["saved before", "only loaded"])
def test_an_unsaved_change_is_dropped(database, mapping, first):
    program = Program([first, kiosk(change_unsaved_cart(1)), cart()], mapping=mapping)
    total = 2 if first.kind == "cart" else 1
    check(database, program, stored={"carts.total": [total, 0], "carts.tags": [[], []]})


def test_a_rejection_undoes_the_change_of_a_dto_from_the_session(database):
    def change(scope):
        scope.unit.session.get(CARTS["lines"].dto, 1).total += 50

    program = Program([cart(), kiosk(change, reject()), cart()], mapping="lines")
    check(database, program, [OK, REJECTED, OK], {"carts.total": [2, 0]})


@plain_and_orm
@cases(
    ("name", "value", "loaded"),
    both={
        "time": ("at", BERLIN_NIGHT, "2027-02-28 23:30:00+00:00"),
        "decimal": ("price", Decimal(5), "5.00"),
    },
)
def test_only_the_next_command_gets_the_stored_form_of_a(database, mapping, name, value, loaded):
    batch = [cart(assign(**{name: value}), listener=[show(name)]), cart(show(name))]
    check(database, Program(batch, mapping=mapping), [[str(value)], [loaded]])


def test_the_next_command_gets_child_rows_in_their_order(database):
    batch = [cart(add_line("tea")), cart(add_line("cake")), cart(drop_first_line())]
    check(database, Program(batch, mapping="ordered lines"), stored={"cart_lines.name": ["tea"]})


@on_both
@pytest.mark.parametrize(
    ("mapping", "id"),
    [("default", 3), ("server default", 3), ("onupdate", 1), ("generated", 1), ("expression", 1)],
)
def test_the_next_command_gets_a_filled_column(database, mapping, id):
    check(
        database, Program([cart(id=id), cart(show("filled"), id=id)], mapping=mapping), [OK, ["7"]]
    )


def test_a_mapped_subquery_sees_the_rows_of_earlier_commands(database):
    batch = [kiosk(insert(ledger, amount=7)), cart(show("filled"))]
    check(database, Program(batch, mapping="subquery"), [OK, ["7"]])


def test_an_object_and_an_update_raise_one_amount_in_turns(database):
    batch = [cart(listener=[raise_receipt(1)]), cart(listener=[execute(RAISE_AMOUNTS)])] * 3
    check(database, Program(batch), stored={"receipts.amount": [304, 301]})


def test_a_relationship_has_the_rows_of_earlier_commands(database):
    batch = [cart(listener=[insert(items, id=id, receipt_id=1), count_items(1)]) for id in range(5)]
    check(database, Program(batch), [[1], [2], [3], [4], [5]])


def test_an_object_that_is_cached_in_the_session_follows_updates_and_rejections(database):
    def raise_cached(scope):
        session = scope.unit.session
        if "receipt" not in session.info:
            session.info["receipt"] = session.get(Receipt, 1)
        session.info["receipt"].amount += 1

    batch = [
        cart(raise_cached),
        kiosk(execute(RAISE_AMOUNTS)),
        cart(raise_cached, reject()),
        cart(raise_cached),
    ]
    check(database, Program(batch), [OK, OK, REJECTED, OK], {"receipts.amount": [103, 101]})


@cases(
    ("last",),
    either={
        "a later command": (kiosk(listener=[flush_and_expire()]),),
        "its own command": (cart(tag("tea"), id=2, listener=[flush_and_expire()]),),
    },
)
def test_a_changed_list_survives_a_flush_and_an_expiry_in(database, last):
    program = Program([cart(tag("tea")), last], mapping="lines")
    check(
        database, program, stored={"carts.tags": [["tea"], ["tea"] if last.kind == "cart" else []]}
    )


def test_the_default_of_a_row_reads_the_context_variable_of_its_command(database):
    batch = [cart(set_clerk(number), insert(visits)) for number in (1, 2, 3)]
    check(database, Program(batch), stored={"visits.clerk": [1, 2, 3]})


def test_the_default_of_an_aggregate_reads_the_context_variable_of_its_command(database):
    batch = [cart(set_clerk(number), id=number) for number in (1, 2, 3)]
    check(database, Program(batch, mapping="clerk"), stored={"carts.clerk": [1, 2, 3]})


def test_a_default_does_not_read_the_context_variable_of_a_later_command(database):
    check(
        database, Program([cart(insert(visits)), kiosk(set_clerk(1))]), stored={"visits.clerk": [0]}
    )


@cases(
    ("wrong", "right", "schema"),
    both={
        "a rounded decimal": ({"price": Decimal("1.234")}, {"price": None}, []),
        "a text for a number": ({"seat": "7"}, {"seat": 7}, []),
        "no value": ({"seat": None}, {"seat": 7}, [redefine("carts.seat", "NOT NULL DEFAULT 1")]),
    },
    postgresql={
        "a large number": ({"seat": 2**31}, {"seat": 7}, []),
        "a number that only the real column refuses": (
            {"seat": 2**15},
            {"seat": 7},
            [redefine("carts.seat", "", "smallint")],
        ),
    },
)
def test_the_next_command_cannot_hide(database, wrong, right, schema):
    check(database, Program([cart(assign(**wrong)), cart(assign(**right))], schema), [FAILED, OK])


def test_the_next_command_gets_no_attribute_without_a_column(database):
    check(database, Program([cart(assign(_memo=1)), cart(show("_memo"))]), [OK, ["None"]])


@on_both
def test_the_next_command_gets_what_a_json_column_has_made_of_a_value(database):
    batch = [cart(assign(tags=("tea",))), cart(show("tags"))]
    check(database, Program(batch, mapping="foreign"), [OK, ["['tea']"]])


def find_cart(scope):
    return scope.runner.cart_entry.repository(scope.unit).get(1)


def test_an_aggregate_that_a_command_does_not_name_is_loaded_again_too(database):
    first_line = kiosk(lambda scope: find_cart(scope).dto.lines[0].name)
    program = Program(
        [cart(add_line("tea"), add_line("cake")), first_line], mapping="ordered lines"
    )
    check(database, program, [OK, ["cake"]])


@plain_and_orm
def test_the_first_command_does_not_get_what_was_loaded_for_later_ones(database, mapping):
    first = kiosk(execute(DOUBLE), lambda scope: find_cart(scope).dto.total)
    check(database, Program([first, cart()], mapping=mapping, earlier=[cart()]), [OK, [2], OK])


@on_both
def test_an_early_insert_of_an_aggregate_has_no_unsaved_change(database):
    batch = [cart(id=3), kiosk(change_unsaved_cart(3), insert_by_statement(ledger, id=3))]
    check(database, Program(batch), stored={"carts.total": [0, 0, 1]})


def test_a_rejection_undoes_the_change_of_an_aggregate_that_the_project_has_cached(database):
    def raise_cached(scope):
        kept = scope.runner.kept
        if scope.unit not in kept:
            kept[scope.unit] = find_cart(scope)
        kept[scope.unit].dto.total += 1
        scope.runner.cart_entry.repository(scope.unit).save(kept[scope.unit], [])

    batch = [
        cart(lambda scope: scope.runner.kept.update({scope.unit: find_cart(scope)})),
        kiosk(raise_cached, reject()),
        cart(),
    ]
    check(database, Program(batch), [OK, REJECTED, OK], {"carts.total": [2, 0]})


def test_a_query_sees_the_objects_of_earlier_commands(database):
    batch = [cart(add(Receipt, id=3)), kiosk(ask_sum("receipts.amount"))]
    check(database, Program(batch), [OK, [3]])


def test_an_expression_in_a_new_object_does_not_see_later_commands(database):
    batch = [kiosk(add(Receipt, id=3, amount=CARTS_SUM.scalar_subquery())), cart()]
    check(database, Program(batch), stored={"receipts.amount": [1, 1, 0]})


def test_a_dto_can_be_saved_under_another_id(database):
    batch = [cart(), cart(assign(id=3)), cart()]
    check(database, Program(batch), stored={"carts.total": [2, 0, 2]})


def test_an_object_that_a_factory_has_loaded_is_written_with_its_command(database):
    def load(scope):
        scope.runner.kept["receipt"] = scope.unit.session.get(Receipt, 1)

    def change(scope):
        scope.runner.kept["receipt"].amount += 1

    program = Program([kiosk(change), cart(ask_sum("receipts.amount"))], factory=[load])
    check(database, program, [OK, [3]])


def test_a_new_object_gets_its_related_objects_before_the_next_command(database):
    def add_invoice(scope):
        scope.runner.kept["invoice"] = Invoice(id=3, items=[Item(id=1)])
        scope.unit.session.add(scope.runner.kept["invoice"])

    read = cart(lambda scope: scope.runner.kept["invoice"].items[0].receipt_id)
    check(database, Program([kiosk(add_invoice), read]), [OK, [3]])


def test_a_repeated_command_does_not_see_a_variable_that_a_later_one_has_set_first(database):
    user = ContextVar("user")
    read = cart(lambda scope: user.get("nobody"))
    batch = [read, kiosk(lambda scope: user.set("bob") and None)]
    check(database, Program([read], earlier=batch), [["nobody"], OK, ["bob"]])


def test_a_repeated_command_does_not_get_the_precision_of_a_later_one(database):
    def precision(digits):
        return lambda scope: setattr(getcontext(), "prec", digits)

    batch = [cart(lambda scope: str(+Decimal("1234.56"))), kiosk(precision(3), execute(DOUBLE))]
    with localcontext():
        check(database, Program(batch, earlier=[cart(precision(28))]), [OK, ["1234.56"], OK])


def test_a_default_does_not_read_a_variable_that_a_later_command_sets_for_its_sql(database):
    def visit(scope):
        token = CLERK.set(5)
        insert_by_statement(visits)(scope)
        CLERK.reset(token)

    check(database, Program([cart(insert(visits)), kiosk(visit)]), stored={"visits.clerk": [0, 5]})


NEW_CART_WITH_ROW = cart(insert(ledger, id=3), id=3)


def test_a_flush_for_a_new_aggregate_stores_no_change_of_a_command_that_fails(database):
    batch = [NEW_CART_WITH_ROW, cart(ask(LEDGER_SUM), reject())]
    check(database, Program(batch, mapping="onupdate"), [OK, REJECTED], {"carts.total": [0, 0, 1]})


def test_a_flush_for_a_new_aggregate_shows_no_state_in_between(database):
    batch = [NEW_CART_WITH_ROW, cart(assign(seat=1), ask(LEDGER_SUM), assign(seat=2))]
    schema = [redefine("carts.seat", "CHECK (seat <> 1)")]
    check(database, Program(batch, schema, "onupdate"), [OK, [0]])


def test_a_new_aggregate_that_its_own_statement_needs_runs_its_trigger_alone(database):
    copy = "INSERT INTO trail SELECT total FROM kiosks WHERE NEW.id = 3"
    copies = trigger("AFTER INSERT ON carts", copy)
    batch = [kiosk(), cart(id=3, listener=[insert(ledger, id=3), execute(RAISE_AMOUNTS)])]
    check(database, Program(batch, [copies], "onupdate"), stored={"trail.amount": [1]})


def test_a_new_aggregate_does_not_read_a_variable_of_the_command_that_has_it_written(database):
    def query_as_clerk(scope):
        token = CLERK.set(5)
        ask(LEDGER_SUM)(scope)
        CLERK.reset(token)

    program = Program([NEW_CART_WITH_ROW, kiosk(query_as_clerk)], mapping="clerk")
    check(database, program, stored={"carts.clerk": [None, None, 0]})


class Visit:
    pass


registry().map_imperatively(Visit, visits, primary_key=[visits.c.clerk])


def test_an_object_that_a_query_has_flushed_reads_the_variable_of_its_command(database):
    steps = ask(LEDGER_SUM), set_clerk(5), add(Visit), insert(ledger, amount=1), ask(LEDGER_SUM)
    check(database, Program([kiosk(*steps), cart()]), [[0, 1], OK], {"visits.clerk": [5]})


def save_copy(scope):
    repository = scope.runner.cart_entry.repository(scope.unit)
    repository.save(type(repository.get(1))(replace(scope.dto)), [])


@pytest.mark.parametrize(
    ("first", "stored_count"), [(cart(after_handle=[save_copy]), 1), (cart(remove()), 0)]
)
def test_a_flush_for_a_new_aggregate_adds_no_update_of_an_earlier_one(
    database, first, stored_count
):
    batch = [first, NEW_CART_WITH_ROW, kiosk(ask(LEDGER_SUM))]
    program = Program(batch, [CARTS_ARE_AUDITED], "clerk", harmless_triggers=("audits_carts",))
    check(database, program, [OK, OK, [0]], {"trail.amount": [1] * stored_count})


def test_a_new_aggregate_that_is_saved_again_gets_its_version_from_the_trigger(postgresql):
    def save_again(scope):
        repository = scope.runner.cart_entry.repository(scope.unit)
        repository.save(repository.get(3), [])

    steps = [insert(ledger, id=3), execute(RAISE_AMOUNTS), save_again]
    schema = [VERSION_TRIGGER.format("NEW.version <= OLD.version")]
    program = Program([cart(id=3, after_handle=steps), cart(id=3)], schema, "foreign without JSON")
    check(postgresql, program, stored={"carts.version": [1, 1, 3]})
