"""The catalogue lists the subscribed events, and `catalog check` reports their changes."""

import json
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import IntEnum
from typing import Annotated, Any

import pytest
from jsonschema import Draft7Validator

from domain import Meta
from tests.sample.with_subscriptions import DELIVERY
from tests.support.component import settings
from worker import NO_ID, RawMessage, Subscription
from worker.composition import compose
from worker.tooling.contract.check import check_contract_compatibility
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import render_catalogue_page


class Method(IntEnum):
    CARD = 0


@dataclass
class Line:
    price: Annotated[Decimal, Meta(name="Price", digits=18, places=2, min=0)]


@dataclass
class Paid:
    """An order is <paid>."""

    order_id: Annotated[int, Meta(name="OrderId")]
    lines: list[Line]
    method: Method | None = None
    at: datetime | None = None


def paid(event: Paid) -> None: ...


def document_with(*subscriptions: Subscription) -> dict[str, Any]:
    component = compose(settings(), [DELIVERY], subscriptions=subscriptions)
    return json.loads(json.dumps(build_asyncapi_document(component, "1")))


def reading(id: Any = None, **fields: Any) -> Subscription:
    def function(event): ...

    function.__annotations__["event"] = make_dataclass("Paid", fields.items())
    return Subscription("billing", "Paid", function, id=id)


DOCUMENT = document_with(Subscription("billing", "order/Paid", paid, version=2))


def test_the_document_has_the_exchange_name_version_and_fields():
    channel = DOCUMENT["channels"]["from-billing"]
    message = channel["messages"]["order-Paid.v2"]
    assert channel["address"] == "billing"
    assert (message["name"], message["x-schema-version"]) == ("order/Paid", 2)
    assert DOCUMENT["operations"]["receive-from-billing"]["messages"] == [
        {"$ref": "#/channels/from-billing/messages/order-Paid.v2"}
    ]
    Draft7Validator.check_schema(message["payload"])
    validator = Draft7Validator(message["payload"])
    assert validator.is_valid(
        {"OrderId": 7, "lines": [{"Price": 1.5, "x": 1}], "method": 0, "x": 1}
    )
    assert not validator.is_valid({"OrderId": 7, "lines": [{}]})


def test_subscriptions_change_nothing_else_in_the_document():
    document = json.loads(json.dumps(DOCUMENT))
    del document["channels"]["from-billing"], document["operations"]["receive-from-billing"]
    assert document == document_with()
    assert "Subscribed" not in render_catalogue_page(document)


def test_names_that_differ_only_in_punctuation_are_all_listed():
    names = ["a b", "a-b", "a/b"]
    document = document_with(*(Subscription(one, other, paid) for one in names for other in names))
    channels = [channel for key, channel in document["channels"].items() if key.startswith("from-")]
    assert [channel["address"] for channel in channels] == names
    assert [message["name"] for message in channels[0]["messages"].values()] == names


def test_entries_without_a_name_or_a_version_are_described():
    document = document_with(
        Subscription("billing", None, paid, version=None),
        Subscription("billing", "Paid", paid, key="paid.*"),
    )
    unnamed, keyed = document["channels"]["from-billing"]["messages"].values()
    assert (unnamed["name"], unnamed["x-schema-version"]) == ("(any)", None)
    assert keyed["x-binding-key"] == "paid.*"
    assert "paid.*" in render_catalogue_page(document)
    report = check_contract_compatibility(document_with(), {"1.json": document}, [], date.max)
    assert "(any) in any version from billing" in report.notes[0]


def test_a_foreign_queue_and_a_raw_message_are_described_and_compared():
    def raw(message: RawMessage) -> None: ...

    old = document_with(Subscription.of_queue("billing", paid))
    new = document_with(Subscription.of_queue("billing", raw, NO_ID))
    channel = new["channels"]["from-queue-billing"]
    assert (channel["address"], channel["bindings"]["amqp"]["is"]) == ("billing", "queue")
    assert "it takes effect at least once" in render_catalogue_page(new)
    for before, after, narrowed_count in ((old, new, 0), (new, old, 1)):
        report = check_contract_compatibility(after, {"1.json": before}, [], date.max)
        notes = " ".join(report.notes)
        assert "subscription-id-changed" in notes
        assert ("subscription-narrowed" in notes) == bool(narrowed_count)


def test_the_page_shows_the_subscribed_event():
    page = render_catalogue_page(DOCUMENT)
    assert 'href="#from-billing:order-Paid.v2"' in page
    article = page.partition('<article id="from-billing:order-Paid.v2">')[2]
    for text in ("billing", "version 2", "is &lt;paid&gt;", "lines[].Price", "18 digits; 2 places"):
        assert text in article


@pytest.mark.parametrize(
    ("old", "new", "rule"),
    [
        ([], [reading(a=int)], "subscription-added"),
        ([reading(a=int)], [], "subscription-removed"),
        ([reading(a=int)], [reading(a=int, b=int)], "subscription-narrowed"),
        ([reading(a=int)], [reading(a=str)], "subscription-narrowed"),
        ([reading(a=int)], [reading(a=int, id=lambda event: event.a)], "subscription-id-changed"),
        ([reading(a=int, b=int)], [reading(a=int | None)], None),
    ],
)
def test_the_check_reports_a_changed_subscription_but_does_not_fail(old, new, rule):
    released = {"1.json": document_with(*old)}
    report = check_contract_compatibility(document_with(*new), released, [], date(2030, 1, 1))
    assert report.errors == []
    assert len(report.notes) == (1 if rule else 0)
    for note in report.notes:
        assert "Paid version 1 from billing" in note
        assert f"[{rule}]" in note
