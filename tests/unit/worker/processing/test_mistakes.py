"""A mistake that would store a wrong result fails its command, and no other."""

from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property

import psycopg
import pytest
from sqlalchemy import Column, Integer, MetaData, Table, event, func, inspect, select, text
from sqlalchemy.orm import Session, reconstructor, registry, validates

from domain import AggregateRoot
from persistence import ValueObject
from persistence.aggregates.stray_attributes import (
    describe_stray_attribute,
    refuse_fields_beside_dto,
    watch_dto_and_parts,
)
from tests.support.databases import on_both, sqlite_by_default
from tests.support.own_sql import Refused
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
    function,
    in_savepoint,
    insert,
    insert_by_statement,
    raise_receipt,
    reject,
    unchanged,
)
from tests.support.programs import FAILED, OK, REJECTED, Program, Runner, cart, kiosk

__all__ = ["sqlite_by_default"]


def run(database, *batch, **options):
    program = Program(batch, **options)
    runner = Runner(database)
    try:
        runner.schema.create(program)
        return runner.in_batches(program)
    finally:
        runner.close()


@pytest.mark.parametrize("mapping", ["plain", "lines", "composite"])
@pytest.mark.parametrize(
    "command",
    [cart(assign(seet=1)), cart(assign(seet=1), id=3), cart(listener=[assign(seet=1)])],
    ids=["stored", "new", "by a listener"],
)
def test_an_attribute_without_a_field_is_refused(database, mapping, command):
    result = run(database, cart(), command, cart(), mapping=mapping)
    assert result.outcomes == [OK, FAILED, OK]
    assert "program_model.DTO has no field `seet`" in result.failures[0]
    assert "Did you mean `seat`?" in result.failures[0]


@pytest.mark.parametrize("mapping", ["plain", "lines"])
@pytest.mark.parametrize(
    "ending", [[], [reject()], [unchanged()]], ids=["saved", "rejected", "same"]
)
def test_an_attribute_that_was_not_saved_fails_no_later_command(database, mapping, ending):
    def mistype(scope):
        scope.runner.cart_entry.repository(scope.unit).get(1).dto.seet = 1

    result = run(database, kiosk(mistype, *ending), cart(), mapping=mapping)
    assert FAILED not in result.outcomes


def test_an_attribute_of_a_child_object_is_refused(database):
    def mistype(scope):
        scope.dto.lines[0].cuont = 2

    result = run(database, cart(add_line("tea"), mistype), mapping="lines")
    assert "Line has no field `cuont`" in result.failures[0]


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


@dataclass
class Validated:
    id: int
    amount: int = 0

    @validates("id")
    def note(self, _, value):
        self.events = []
        return value


@dataclass
class Helped:
    id: int
    amount: int = 0

    def __post_init__(self):
        self._prepare()

    def _prepare(self):
        add_events(self)


def add_events(target):
    target.events = []


@dataclass
class Inheriting(Helped):
    pass


class Handwritten:
    def __init__(self, id):
        self.id = id
        self.events = []


@dataclass
class Dynamic:
    id: int
    amount: int = 0

    def __post_init__(self):
        for currency in ("eur", "usd"):
            setattr(self, f"in_{currency}", 0)


STEPS = [add_events]


@dataclass
class Stepwise:
    id: int
    amount: int = 0

    def __post_init__(self):
        for step in STEPS:
            step(self)


@dataclass
class LoadedStepwise:
    id: int
    amount: int = 0

    @reconstructor
    def prepare(self):
        STEPS[0](self)


@dataclass
class Numbering:
    id: int
    delivery: Delivery

    def __post_init__(self):
        for position, address in enumerate(self.delivery.addresses["home"]):
            address.position = position
            address.id = self.id
        self.total = 0


@dataclass
class Constructed:
    id: int
    amount: int = 0

    def __init__(self, id):
        self.id = id
        STEPS[0](self)


BUILDING = [Computed, Reconstructed, Hooked, Validated, Inheriting, Handwritten]
mappers = registry()
for cls in (Customer, Dynamic, Stepwise, LoadedStepwise, Numbering, Constructed, *BUILDING):
    column = Column("amount", Integer)
    if cls in (Customer, Numbering):
        column = Column("delivery", ValueObject(Delivery | None))
    key = Column("id", Integer, primary_key=True)
    mappers.map_imperatively(cls, Table(cls.__name__, MetaData(), key, column))
event.listen(Hooked, "load", lambda target, _: add_events(target))


def describe(dto):
    return describe_stray_attribute(dto, type(dto))


def test_an_attribute_of_a_value_object_is_found():
    address = Address()
    address.stret = "High Street"
    problem = describe(Customer(1, Delivery({"home": [None, address]})))
    assert "Address has no field `stret`" in problem
    assert "Did you mean `street`?" in problem


def test_what_a_class_declares_or_hides_is_left_alone():
    customer = Customer(1)
    customer.limit = customer.unstored = customer._memo = len(customer.label)
    assert describe(customer) is None


@pytest.mark.parametrize("cls", BUILDING)
def test_only_what_a_class_sets_while_it_is_built_or_loaded_is_left_alone(cls):
    instance = cls(1)
    instance.events = ["ordered"]
    assert describe(instance) is None
    instance.visitor = "Ann"
    assert "no field `visitor`" in describe(instance)


@pytest.mark.parametrize("cls", [Dynamic, Stepwise, Constructed])
def test_a_constructor_may_set_attributes_in_any_way(cls):
    watch_dto_and_parts(cls)
    instance = cls(1)
    assert describe(instance) is None
    instance.visitor = "Ann"
    assert "no field `visitor`" in describe(instance)


def test_a_load_may_set_attributes_in_any_way(sqlite):
    watch_dto_and_parts(LoadedStepwise)
    table = inspect(LoadedStepwise).local_table
    table.create(sqlite.engine)
    sqlite.write(table.insert().values(id=1))
    with Session(sqlite.engine) as session:
        loaded = session.get(LoadedStepwise, 1)
    assert loaded.events == []
    assert describe(loaded) is None


def test_a_dto_may_prepare_its_parts():
    address = Address()
    dto = Numbering(1, Delivery({"home": [address]}))
    assert describe(dto) is None
    address.total = 5
    assert "Address has no field `total`" in describe(dto)


def test_a_computed_name_is_allowed_before_any_object_has_had_it():
    instance = Dynamic(1)
    instance.in_chf = 0
    assert describe(instance) is None


def test_a_field_that_is_assigned_to_the_aggregate_is_refused():
    aggregate = AggregateRoot(Computed(1))
    aggregate.notes = []
    aggregate.amount = 0
    refuse_fields_beside_dto(aggregate, aggregate.dto)
    aggregate.amount = 5
    with pytest.raises(AttributeError, match=r"Assign the value to `self\.dto\.amount`"):
        refuse_fields_beside_dto(aggregate, aggregate.dto)


def with_connection(action):
    def step(scope):
        action(scope.unit.session.connection())

    return step


def by_cursor(sql):
    return with_connection(lambda connection: connection.connection.cursor().execute(sql))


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
    "the driver": [by_cursor("DELETE FROM receipts")],
}
NO_WRITES = {
    "a conflict": [execute(text("INSERT INTO receipts (id) VALUES (1) ON CONFLICT DO NOTHING"))],
    "no row": [returning(receipts.delete().where(receipts.c.id == 9))],
    "queries": [ask(select(receipts.c.id)), ask(text("SELECT id FROM receipts"))],
    "an undone statement": [in_savepoint(execute(RAISE_AMOUNTS), reject())],
    "a refused row": [in_savepoint(insert(receipts, id=1))],
    "a refused object": [in_savepoint(add(Receipt, id=3, amount=-1))],
    "a flushed aggregate": [flush()],
    "the driver": [by_cursor("DELETE FROM receipts WHERE id = 9"), flush()],
    "an undone savepoint of the driver": [
        by_cursor(sql) for sql in ("SAVEPOINT a", "DELETE FROM receipts", "ROLLBACK TO a")
    ],
}


@on_both
@pytest.mark.parametrize("steps", UNDONE_WRITES.values(), ids=UNDONE_WRITES)
def test_unchanged_is_refused_after_a_write(database, steps):
    result = run(database, cart(), cart(*steps, unchanged()), cart())
    assert result.outcomes == [OK, FAILED, OK]
    assert "has written to the database, and returned `unchanged()`" in result.failures[0]
    assert "`self.saved(" in result.failures[0]


TRY_INSERT = (
    "INSERT INTO receipts (id) VALUES (1); RETURN 1; EXCEPTION WHEN unique_violation THEN RETURN 0"
)
FUNCTIONS = (
    function("book(n integer)", "UPDATE receipts SET amount = 0 WHERE id = n; RETURN n", ""),
    function("try_insert()", TRY_INSERT, ""),
    function("probe()", TRY_INSERT.replace("unique_violation", "OTHERS"), ""),
    function(
        "loud()", "RETURN book(1); EXCEPTION WHEN check_violation THEN RAISE EXCEPTION 'No'", ""
    ),
    function("careful()", "RETURN book(1); EXCEPTION WHEN OTHERS THEN RAISE", ""),
)
DELETE_IN_CTE = "WITH gone AS (DELETE FROM receipts WHERE id = {} RETURNING id) SELECT * FROM gone"


def copying(sql, text):
    def copy(connection):
        with connection.connection.cursor().copy(sql) as stream:
            return stream.write(text) if text else list(stream)

    return with_connection(copy)


def in_block_of_driver(*statements, **options):
    def run_block(connection):
        driver = connection.connection.driver_connection
        with suppress(psycopg.DataError), driver.transaction(**options):
            for sql in statements:
                driver.execute(sql)

    return with_connection(run_block)


@pytest.mark.parametrize(
    ("step", "is_write"),
    [
        (execute(select(func.book(1))), True),
        (execute(select(func.book(9))), False),
        (by_cursor("SELECT book(1)"), True),
        (execute(text(DELETE_IN_CTE.format(1))), True),
        (execute(text(DELETE_IN_CTE.format(9))), False),
        (execute(text("DO $$ BEGIN PERFORM book(1); END $$")), True),
        (execute(text("SELECT 1; DELETE FROM receipts")), True),
        (execute(text("TRUNCATE ledger")), True),
        (execute(text("SELECT id FROM receipts FOR UPDATE")), False),
        (execute(select(func.try_insert())), False),
        (execute(select(func.probe())), False),
        (execute(select(func.careful())), True),
        (execute(select(func.loud())), True),
        (in_block_of_driver("SAVEPOINT a", "ROLLBACK TO a; DELETE FROM receipts"), True),
        (in_block_of_driver("DELETE FROM receipts; SAVEPOINT a", "ROLLBACK TO a"), True),
        (copying("COPY ledger (id) FROM STDIN", "1\n"), True),
        (copying("COPY receipts TO STDOUT", None), False),
        (in_block_of_driver("DELETE FROM receipts"), True),
        (in_block_of_driver("DELETE FROM receipts", "SELECT 1 / 0"), False),
        (in_block_of_driver("DELETE FROM receipts", force_rollback=True), False),
    ],
)
def test_a_write_inside_a_query_counts_if_it_has_changed_a_row(postgresql, step, is_write):
    result = run(postgresql, cart(), cart(step, unchanged()), schema=FUNCTIONS)
    assert (FAILED in result.outcomes) is is_write


def test_a_block_of_the_driver_does_not_undo_an_earlier_row(postgresql):
    def read_in_block(scope):
        driver = scope.unit.session.connection().connection.driver_connection
        scope.unit.insert(ledger, {"id": 1})
        with driver.transaction(force_rollback=True):
            scope.unit.session.execute(select(ledger.c.id))

    assert run(postgresql, cart(read_in_block)).column("ledger.id") == [1]


def test_a_result_need_not_be_read_to_its_end(database):
    result = run(database, cart(execute(RAISE_AMOUNTS.returning(receipts.c.id))))
    assert result.column("receipts.amount") == [101, 101]


@on_both
@pytest.mark.parametrize("steps", NO_WRITES.values(), ids=NO_WRITES)
def test_unchanged_is_applied_after(database, steps):
    writes = kiosk(insert(ledger, id=1), add(Receipt, id=4))
    result = run(database, writes, cart(*steps, unchanged()), mapping="lines")
    assert FAILED not in result.outcomes


def commit_or_reject(connection):
    try:
        connection.commit()
    except Exception as error:  # as hand-written code does
        raise Refused("The database has refused it.") from error


def commit_or_go_on(connection):
    with suppress(Exception):
        connection.commit()


def enter_driver(connection):
    with connection.connection.driver_connection:
        pass


def roll_back_other_session(connection):
    session = Session(bind=connection)
    session.execute(select(1))
    session.rollback()


def commit_controlling_session(connection):
    session = Session(bind=connection, join_transaction_mode="control_fully")
    session.execute(select(1))
    session.commit()


def end_savepoint(method):
    def end(connection):
        transaction = connection.get_nested_transaction() or connection.get_transaction()
        getattr(transaction, method)()

    return with_connection(end)


ENDS = {
    "a session in control": with_connection(commit_controlling_session),
    "the session's transaction": lambda scope: scope.unit.session.get_transaction().commit(),
    "its savepoint": end_savepoint("commit"),
    "the rollback of its savepoint": end_savepoint("rollback"),
    "commit": with_connection(lambda connection: connection.commit()),
    "rollback": with_connection(lambda connection: connection.rollback()),
    "close": with_connection(lambda connection: connection.close()),
    "caught": with_connection(commit_or_go_on),
    "rejected": with_connection(commit_or_reject),
    "the bind": lambda scope: scope.unit.session.get_bind().commit(),
    "its transaction": with_connection(lambda connection: connection.get_transaction().commit()),
    "the driver": with_connection(lambda connection: connection.connection.commit()),
    "the driver's rollback": with_connection(lambda connection: connection.connection.rollback()),
    "the driver's block": with_connection(enter_driver),
    "text": execute(text("/* all */ END")),
    "a second statement": execute(text("SELECT ';'; COMMIT")),
    "rollback as text": execute(text("ROLLBACK")),
    "the driver's cursor": by_cursor("COMMIT"),
}


@on_both
@pytest.mark.parametrize("mapping", ["plain", "lines"])
@pytest.mark.filterwarnings("ignore:nested transaction already deassociated")
@pytest.mark.parametrize("end", ENDS.values(), ids=ENDS)
def test_the_end_of_the_transaction_is_refused_before_it_stores_anything(database, end, mapping):
    pay = cart(execute(RAISE_AMOUNTS))
    wrong = cart(execute(RAISE_AMOUNTS), end, reject())
    result = run(database, pay, wrong, pay, mapping=mapping)
    assert result.outcomes == [OK, FAILED, OK]
    assert result.column("receipts.amount") == [201, 201]
    assert "must not commit, roll back or close its connection" in result.failures[0]


@on_both
def test_the_rollback_of_another_session_takes_no_earlier_command_along(database):
    pay = cart(execute(RAISE_AMOUNTS))
    result = run(database, pay, cart(with_connection(roll_back_other_session)), pay)
    assert result.column("receipts.amount") == [201, 201]


@on_both
def test_code_that_commits_can_have_a_session_of_its_own(database):
    def pay(connection):
        with Session(bind=connection, join_transaction_mode="create_savepoint") as session:
            session.execute(RAISE_AMOUNTS)
            session.commit()

    result = run(database, cart(with_connection(pay)), cart(with_connection(pay), reject()))
    assert result.outcomes == [OK, REJECTED]
    assert result.column("receipts.amount") == [101, 101]


@on_both
@pytest.mark.parametrize("mapping", ["plain", "lines"])
@pytest.mark.parametrize("id", [1, 3], ids=["stored", "new"])
def test_the_error_of_a_refused_value_names_its_column(database, mapping, id):
    result = run(database, cart(listener=[assign(tags=7)], id=id), mapping=mapping)
    (reason,) = result.failures
    assert "Column carts.tags cannot take a value: TypeError: an int stands where a list" in reason
