"""Integer and text ids pass unchanged through follow-ups, outcomes and wait lists."""

import json

import pytest

from domain.ids import aggregate_uuid
from tests.sample import natural_ids, scripted
from tests.sample.natural_ids import AddArticle, IssueInvoice, PackParcel, Restock
from tests.support.notes import Notes

TEXT_IDS = ["LAMP", "lamp", "007", "7", "a/b", "Žofie"]
INTEGER_IDS = [0, 7, 2**53 + 1]


@pytest.fixture
def notes(database):
    notes = Notes(database)
    natural_ids.make_table(database.engine)
    notes.restart([scripted.NOTE, *natural_ids.AGGREGATES])
    return notes


def test_follow_ups_reach_the_aggregates_that_they_name(notes):
    articles = [AddArticle(sku=sku) for sku in TEXT_IDS]
    invoices = [IssueInvoice(invoice_id=number) for number in INTEGER_IDS]
    notes.apply(notes.cause(*articles, *invoices, PackParcel(parcel_id=7)))
    expected = [
        *(("article", "sku", sku) for sku in TEXT_IDS),
        *(("invoice", "invoice_id", number) for number in INTEGER_IDS),
        ("parcel", "parcel_id", 7),
    ]
    keys = [aggregate_uuid(kind, aggregate_id) for kind, _, aggregate_id in expected]
    assert [row["joins"] for row in notes.waiting()] == keys
    assert len(set(keys)) == len(keys)

    assert notes.run() == {"applied": len(expected)}
    events = notes.outbox()[1:]
    assert [event["aggregate_id"] for event in events] == keys
    for event, (kind, key_name, aggregate_id) in zip(events, expected, strict=True):
        assert event["headers"]["aggregate-type"] == kind
        assert event["headers"]["aggregate-id"] == str(aggregate_id)
        assert json.loads(event["body"])[key_name] == aggregate_id


def test_the_outcome_of_a_rejected_command_is_stored_with_the_id_as_it_was_sent(notes):
    restocks = [notes.read("article.Restock", {"sku": sku, "quantity": 1}) for sku in TEXT_IDS]
    charges = [notes.read("invoice.Charge", {"invoice_id": n, "amount": 1}) for n in INTEGER_IDS]
    assert notes.apply(*restocks, *charges) == {"rejected": 9}

    entries = notes.inbox()
    outcomes = [entries[item.command_id]["outcome"] for item in (*restocks, *charges)]
    assert [(outcome["aggregate_type"], outcome["aggregate_id"]) for outcome in outcomes] == [
        *(("article", sku) for sku in TEXT_IDS),
        *(("invoice", str(number)) for number in INTEGER_IDS),
    ]


def test_a_due_follow_up_delays_only_the_commands_of_its_own_aggregate(notes):
    notes.apply(notes.cause(AddArticle(sku="LAMP"), IssueInvoice(invoice_id=0)))
    others = [
        notes.read("article.AddArticle", {"sku": "lamp"}),
        notes.read("article.AddArticle", {"sku": "0"}),
        notes.read("parcel.PackParcel", {"parcel_id": 0}),
    ]
    assert notes.apply(*others) == {"applied": 3}
    same = [
        notes.read("article.Restock", {"sku": "LAMP", "quantity": 1}),
        notes.read("invoice.Charge", {"invoice_id": 0, "amount": 1}),
    ]
    assert notes.apply(*same) == {"retrying": 2}
    assert notes.run() == {"applied": 4}


@pytest.mark.parametrize("sku", ["", "x" * 201])
def test_a_follow_up_with_an_invalid_id_fails_its_cause(notes, sku):
    assert notes.apply(notes.cause(Restock(sku=sku, quantity=1))) == {"retrying": 1}
    (row,) = notes.waiting()
    assert "The follow-up Restock cannot be" in row["error"]
