"""A batch ends as its commands would one by one, whatever their child rows and real columns are."""

from datetime import UTC, datetime
from decimal import Decimal

import pytest
import sqlalchemy as sa
from structlog.testing import capture_logs

from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from tests.support.databases import on_both, sqlite_by_default
from tests.support.program_steps import (
    BERLIN_NIGHT,
    IN_TOKYO,
    NAIVE_NOON,
    add_parcel,
    assign,
    drop_parcel,
    insert,
    postpone,
    redefine,
    remove,
    show,
    tag_parcels,
    trigger,
    unchanged,
)
from tests.support.programs import FAILED, OK, Program, cart, cases, check, kiosk

__all__ = ["sqlite_by_default"]

on_postgresql = pytest.mark.parametrize("database", ["postgresql"], indirect=True)


@on_both
@pytest.mark.parametrize(
    ("batch", "table"),
    [([cart(add_parcel(7)), kiosk()], "carts"), ([kiosk(add_parcel(7)), cart()], "kiosks")],
)
def test_a_new_child_row_is_not_updated_beside_another_kind(database, batch, table):
    audit = trigger(f"AFTER UPDATE ON {table}_parcels", "INSERT INTO trail VALUES (1)")
    stored = {f"{table}_parcels.edited": [None], "trail.amount": []}
    check(database, Program(batch, [audit], "parcels"), stored=stored)


def test_a_list_in_a_child_row_is_written_beside_another_kind(database):
    earlier = [cart(add_parcel(7)), kiosk(add_parcel(7))]
    program = Program([cart(tag_parcels("a")), kiosk(tag_parcels("b"))], [], "parcels", [], earlier)
    stored = {"carts_parcels.tags": [["new", "a"]], "kiosks_parcels.tags": [["new", "b"]]}
    check(database, program, stored=stored)


TAKE_OUT, PUT_IN = cart(drop_parcel(7)), cart(add_parcel(7), id=2)


@on_both
@pytest.mark.parametrize(
    ("batch", "outcomes", "owners"),
    [
        ([TAKE_OUT, PUT_IN], [OK, OK], [2]),
        ([PUT_IN, TAKE_OUT], [FAILED, OK], []),
        ([cart(remove()), PUT_IN], [OK, OK], [2]),
        ([TAKE_OUT, cart(add_parcel(7), id=3)], [OK, OK], [3]),
    ],
    ids=["removed first", "added first", "with its parent", "into a new parent"],
)
def test_a_serial_key_that_a_handler_reuses_is_a_new_row(database, batch, outcomes, owners):
    program = Program(batch, mapping="parcels", earlier=[cart(add_parcel(7))])
    stored = {"carts_parcels.owner_id": owners, "carts_parcels.edited": [None] * len(owners)}
    check(database, program, [OK, *outcomes], stored)


@on_postgresql
def test_removals_and_chosen_keys_share_a_segment_with_their_like(database):
    earlier = [cart(add_parcel(7)), cart(add_parcel(8), id=2)]
    program = Program([TAKE_OUT, cart(drop_parcel(8), id=2)], mapping="parcels", earlier=earlier)
    with capture_logs() as logs:
        check(database, program, stored={"carts_parcels.id": []})
    assert not [line for line in logs if "run alone" in line["event"]]


@on_postgresql
@pytest.mark.parametrize("id", [1, 3], ids=["stored", "new"])
def test_a_naive_time_gets_the_zone_of_the_session(database, id):
    batch = [cart(assign(due=NAIVE_NOON), id=id), cart(postpone(), id=id)]
    due = datetime(2027, 3, 2, 3, tzinfo=UTC)
    stored = {"carts.due": [due, None] if id == 1 else [None, None, due]}
    check(database, Program(batch, mapping="plain types", factory=[IN_TOKYO]), stored=stored)


@cases(
    ("name", "real_type", "value", "loaded"),
    both={"a text for a number": ("seat", "text", 7, "'7'")},
    postgresql={
        "a padded text": ("code", "char(8)", "paid", "'paid    '"),
        "a shorter text": ("code", "varchar(4)", "paid  ", "'paid'"),
        "more places": ("price", "numeric(12, 4)", Decimal(5), "Decimal('5.0000')"),
        "a domain": ("price", "money4", Decimal(5), "Decimal('5.0000')"),
        "a domain over a domain": ("price", "price", Decimal(5), "Decimal('5.0000')"),
        "a decimal for a number": ("seat", "numeric", 7, "Decimal('7')"),
        "a date for a time": ("due", "date", BERLIN_NIGHT, "datetime.date(2027, 2, 28)"),
    },
)
def test_later_commands_get_what_the_real_type_stores(database, name, real_type, value, loaded):
    def read(scope):
        return repr(getattr(scope.dto, name))

    schema = [redefine(f"carts.{name}", "", real_type)]
    if database.is_postgresql:
        schema.insert(0, "CREATE DOMAIN money4 AS numeric(12, 4); CREATE DOMAIN price AS money4")
    batch = [cart(assign(**{name: value})), cart(read, unchanged())]
    check(database, Program(batch, schema, "plain types"), [OK, [loaded]])


@on_postgresql
def test_a_value_that_no_command_changes_keeps_the_form_of_the_real_type(database):
    schema = [redefine("carts.price", "DEFAULT 5", "numeric(12, 4)")]
    check(database, Program([cart(show("price"))] * 3, schema, "plain types"), [["5.0000"]] * 3)


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_later_commands_get_the_number_that_sqlite_makes_of_a_text(database):
    batch = [cart(assign(code="007")), cart(show("code"), unchanged())]
    check(database, Program(batch, [redefine("carts.code", "")], "plain types"), [OK, ["7"]])


VISITS = sa.Table("visits", sa.MetaData(), sa.Column("clerk", sa.DateTime(timezone=True)))


@on_postgresql
@pytest.mark.parametrize(
    ("name", "step"),
    [("carts.due", assign(due=BERLIN_NIGHT)), ("visits.clerk", insert(VISITS, clerk=BERLIN_NIGHT))],
    ids=["aggregates", "rows"],
)
def test_many_new_rows_are_converted_as_a_single_one_is(database, name, step):
    batch = [cart(step, id=id) for id in range(1, MIN_ROWS_FOR_COPY + 3)]
    in_utc = [BERLIN_NIGHT.astimezone(UTC).replace(tzinfo=None)] * len(batch)
    program = Program(batch, [redefine(name, "", "timestamp")], "plain types")
    check(database, program, stored={name: in_utc})
