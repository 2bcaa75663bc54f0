"""A mistake that fails no command gets one warning, and a right command gets none."""

from dataclasses import dataclass, field
from functools import cached_property

import pytest
from sqlalchemy import Column, Integer, MetaData, Table, event, select, text
from sqlalchemy.orm import reconstructor, registry
from structlog.testing import capture_logs

from persistence import ValueObject
from persistence.aggregates.stray_attributes import find_stray_attributes
from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_model import Receipt, ledger, receipts
from tests.support.program_steps import (
    RAISE_AMOUNTS,
    add,
    add_line,
    ask,
    assign,
    delete,
    execute,
    flush,
    in_savepoint,
    insert,
    insert_by_statement,
    raise_receipt,
    reject,
    unchanged,
)
from tests.support.programs import FAILED, OK, Program, Runner, cart, kiosk

__all__ = ["sqlite_by_default"]


def run(database, *batch, mapping="plain"):
    """Return the result of a batch, and the warnings in the log."""
    program = Program(batch, mapping=mapping)
    runner = Runner(database)
    try:
        runner.schema.create(program)
        with capture_logs() as logs:
            result = runner.in_batches(program)
    finally:
        runner.close()
    return result, [line["event"] for line in logs if line["log_level"] == "warning"]


@pytest.mark.parametrize("mapping", ["plain", "lines"])
@pytest.mark.parametrize(
    "command",
    [cart(assign(seet=1)), cart(assign(seet=1), id=3), cart(listener=[assign(seet=1)])],
    ids=["stored", "new", "by a listener"],
)
def test_an_attribute_without_a_field_is_named_once(database, mapping, command):
    result, (warning,) = run(database, command, command, mapping=mapping)
    assert result.outcomes == [OK, OK]
    assert "program_model.DTO has no field `seet`" in warning
    assert "Did you mean `seat`?" in warning


def test_a_composite_does_not_weaken_the_check(database):
    _, (warning,) = run(database, cart(assign(visitor=1)), mapping="composite")
    assert "no field `visitor`" in warning
    assert "`version`" not in warning


def test_an_attribute_of_a_child_object_is_named(database):
    def mistype(scope):
        scope.dto.lines[0].cuont = 2

    _, (warning,) = run(database, cart(add_line("tea"), mistype), mapping="lines")
    assert "Line has no field `cuont`" in warning


@dataclass
class Address:
    street: str = ""


@dataclass(frozen=True)
class Delivery:
    addresses: dict[str, list[Address | None]]


@dataclass
class Customer:
    id: int
    delivery: Delivery | None = None
    unstored: int = field(init=False)
    limit = 0

    @cached_property
    def label(self):
        return f"#{self.id}"


@dataclass
class Computed:
    id: int
    amount: int = 0

    def __post_init__(self):
        self.events = []


@dataclass
class Reconstructed:
    id: int
    amount: int = 0

    @reconstructor
    def prepare(self):
        self.events = []


@dataclass
class Hooked:
    id: int
    amount: int = 0


mappers = registry()
for cls, *columns in [
    (Customer, Column("delivery", ValueObject(Delivery | None))),
    (Computed,),
    (Reconstructed,),
    (Hooked,),
]:
    key = Column("id", Integer, primary_key=True)
    mappers.map_imperatively(cls, Table(cls.__name__, MetaData(), key, *columns))
event.listen(Hooked, "load", lambda target, _: setattr(target, "events", []))


def test_an_attribute_of_a_value_object_is_found():
    address = Address()
    address.stret = "High Street"
    customer = Customer(1, Delivery({"home": [None, address]}))
    assert find_stray_attributes(customer) == [(Address, "stret", "street")]


def test_what_a_class_declares_or_hides_is_left_alone():
    customer = Customer(1)
    customer.limit = customer.unstored = customer._memo = len(customer.label)
    assert find_stray_attributes(customer) == []


@pytest.mark.parametrize("cls", [Computed, Reconstructed, Hooked])
def test_a_class_that_computes_attributes_is_warned_only_of_a_near_miss(cls):
    instance = cls(1)
    instance.events = instance.amount_eur = instance.amont = 2
    assert find_stray_attributes(instance) == [(cls, "amont", "amount")]


def returning(statement):
    return ask(statement.returning(receipts.c.id))


ENTRY = insert_by_statement(ledger, id=1)
UNDONE_WRITES = {
    "a statement": [ENTRY],
    "text": [execute(text("UPDATE receipts SET amount = 0"))],
    "returning": [returning(receipts.insert().values(id=3))],
    "an unread result": [execute(receipts.insert().values(id=3).returning(receipts.c.id))],
    "a CTE": [execute(text("WITH new AS (SELECT 3) INSERT INTO ledger (id) SELECT * FROM new"))],
    "insert": [insert(ledger, id=1)],
    "a new object": [add(Receipt, id=3)],
    "a flushed object": [raise_receipt(1), flush()],
    "a deleted object": [delete(Receipt, 1)],
    "in a savepoint": [in_savepoint(ENTRY)],
    "before an undone savepoint": [ENTRY, in_savepoint(reject())],
}
NO_WRITES = {
    "a conflict": [execute(text("INSERT INTO receipts (id) VALUES (1) ON CONFLICT DO NOTHING"))],
    "no row": [returning(receipts.delete().where(receipts.c.id == 9))],
    "queries": [ask(select(receipts.c.id)), ask(text("SELECT id FROM receipts"))],
    "an undone statement": [in_savepoint(execute(RAISE_AMOUNTS), reject())],
    "a refused row": [in_savepoint(insert(receipts, id=1))],
    "a refused object": [in_savepoint(add(Receipt, id=3, amount=-1))],
    "a flushed aggregate": [flush()],
}


@on_both
@pytest.mark.parametrize("steps", UNDONE_WRITES.values(), ids=UNDONE_WRITES)
def test_a_write_that_unchanged_undoes_is_named_once(database, steps):
    command = cart(*steps, unchanged())
    result, (warning,) = run(database, command, command)
    assert FAILED not in result.outcomes
    assert "cart.Use0 has written to the database, and returned `unchanged()`" in warning
    assert "`saved(" in warning


def test_a_result_need_not_be_read_to_its_end(database):
    result, _ = run(database, cart(execute(RAISE_AMOUNTS.returning(receipts.c.id))))
    assert result.column("receipts.amount") == [101, 101]


@on_both
@pytest.mark.parametrize("steps", NO_WRITES.values(), ids=NO_WRITES)
def test_unchanged_gets_no_warning_after(database, steps):
    writes = kiosk(insert(ledger, id=1), add(Receipt, id=4))
    result, warnings = run(database, writes, cart(*steps, unchanged()), mapping="lines")
    assert FAILED not in result.outcomes
    assert warnings == []


@on_both
@pytest.mark.parametrize("mapping", ["plain", "lines"])
@pytest.mark.parametrize("id", [1, 3], ids=["stored", "new"])
def test_the_error_of_a_refused_value_names_its_column(database, mapping, id):
    result, _ = run(database, cart(listener=[assign(tags=7)], id=id), mapping=mapping)
    (reason,) = result.failures
    assert "Column carts.tags cannot take a value: TypeError: an int stands where a list" in reason
