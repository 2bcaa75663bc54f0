"""A program cannot purge the dead letters of two kinds of aggregate by one id."""

import pytest

from tests.extended.cli.library import Library
from worker.api import DeadLetterSelection, purge_in_batches


def test_an_id_of_two_kinds_is_refused(database, monkeypatch):
    def purge(**criteria: str) -> int:
        selection = DeadLetterSelection(aggregate=7, **criteria)
        return sum(purge_in_batches(database, "tests", selection))

    library = Library(database, monkeypatch)
    library.deliver("invoice.IssueInvoice", invoice_id=7, amount="x")
    library.deliver("parcel.PackParcel", parcel_id=7, weight="x")
    for criteria in ({}, {"aggregate_type": "parcel"}):
        with pytest.raises(ValueError, match="IssueInvoice"):
            purge(**criteria)
    assert purge(type="parcel.PackParcel") == 1
    with pytest.raises(ValueError, match="IssueInvoice"):
        purge(aggregate_type="parcel")
    assert purge() == 1


def test_types_with_a_common_prefix_are_not_taken_for_one_kind(database, monkeypatch):
    library = Library(database, monkeypatch)
    library.deliver("shop.ReserveSeat", seat_id=7)
    library.deliver("shop.DebitWallet", wallet_id=7)
    with pytest.raises(ValueError, match="Nothing was deleted"):
        list(purge_in_batches(database, "tests", DeadLetterSelection(aggregate=7)))
