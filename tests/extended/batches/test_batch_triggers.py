"""A deferred trigger judges each command, and a trigger's name does not hide what it does."""

import pytest

from tests.support.program_model import categories, deposits, postings, receipts
from tests.support.program_steps import (
    CATEGORIES_HAVE_SLUGS,
    DEPOSITS_ARE_POSTED,
    NO_OVERDRAFT,
    RENAME_CATEGORIES,
    VERSION_TRIGGER,
    assign,
    execute,
    function,
    insert,
    insert_by_statement,
    show,
    trigger,
)
from tests.support.programs import FAILED, OK, Program, cart, cases, check, kiosk, observe_commits

PRICE_SQL = "SELECT total FROM kiosks"
PRICE_NOW = function("price_now()", f"RETURN ({PRICE_SQL})")
KEY_TO_KIOSKS = "ALTER TABLE carts ADD kiosk_id integer REFERENCES kiosks"
COPIES_BY_QUERY = trigger("BEFORE INSERT ON carts", f"NEW.seat := ({PRICE_SQL})", "copies")
COPIES_BY_CALL = trigger("BEFORE INSERT ON carts", "NEW.seat := price_now()", "copies")
COPIES_AFTERWARDS = trigger(
    "AFTER INSERT ON carts", f"UPDATE carts SET seat = ({PRICE_SQL}) WHERE id = NEW.id", "copies"
)


@pytest.mark.parametrize("way", [insert, insert_by_statement], ids=["insert", "statement"])
@pytest.mark.parametrize("table", [postings, deposits], ids=["directly", "behind a plain trigger"])
def test_a_later_deposit_does_not_cover_an_overdraft(postgresql, table, way):
    batch = [cart(), cart(way(table, amount=-50)), cart(way(table, amount=50), id=2)]
    program = Program(batch, [NO_OVERDRAFT, *DEPOSITS_ARE_POSTED])
    check(postgresql, program, [OK, FAILED, OK], {"postings.amount": [50], "carts.total": [1, 1]})


def test_a_deferred_trigger_is_not_trusted_by_its_name(postgresql):
    batch = [cart(insert(postings, amount=amount)) for amount in (-50, 50)]
    program = Program(batch, [NO_OVERDRAFT], harmless_triggers=("forbids",))
    check(postgresql, program, [FAILED, OK], {"postings.amount": [50]})


def test_an_overdraft_does_not_pass_in_a_batch_with_a_refused_write(postgresql):
    refused = cart(insert(receipts, id=3, amount=-1))
    batch = [refused, *(cart(insert(postings, amount=amount)) for amount in (-50, 50))]
    stored = {"postings.amount": [50]}
    check(postgresql, Program(batch, [NO_OVERDRAFT]), [FAILED, FAILED, OK], stored)


@cases(
    ("schema",),
    both={"after the insertion": ([COPIES_AFTERWARDS],)},
    postgresql={
        "by a query": ([COPIES_BY_QUERY],),
        "by a query, with a foreign key": ([KEY_TO_KIOSKS, COPIES_BY_QUERY],),
        "by a call": ([PRICE_NOW, COPIES_BY_CALL],),
    },
)
def test_a_named_trigger_copies_the_price_of_its_moment(database, schema):
    batch = [kiosk(), cart(id=3), kiosk(), cart(id=4), kiosk()]
    program = Program(batch, schema, harmless_triggers=("copies",))
    check(database, program, stored={"carts.seat": [None, None, 1, 2]})


def test_the_log_says_once_that_a_named_trigger_is_not_trusted(database):
    batch = [cart(id=id) for id in (3, 4, 5)]
    program = Program(batch, [COPIES_AFTERWARDS], harmless_triggers=("copies",), later=[cart(id=6)])
    (line,) = observe_commits(database, program).lines("commands of this type run alone")
    assert "copies" in line["because"]
    assert "HARMLESS_TRIGGERS" in line["because"]


def test_a_named_trigger_that_changes_a_referred_column_loses_no_version(postgresql):
    program = Program(
        [cart(), kiosk(execute(RENAME_CATEGORIES)), cart(show("seat"))],
        [*CATEGORIES_HAVE_SLUGS, VERSION_TRIGGER.format("NEW.version <= OLD.version")],
        "foreign",
        earlier=[kiosk(insert(categories, name=1, slug=1)), cart(assign(seat=1))],
        harmless_triggers=("sets_slug",),
    )
    stored = {"carts.version": [5, 1], "carts.seat": [11, None]}
    check(postgresql, program, [OK, OK, OK, OK, ["11"]], stored)
