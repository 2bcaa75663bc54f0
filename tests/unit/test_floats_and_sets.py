"""Floats, literals, sets and lists: in commands, events, the catalogue and the console."""

import json
from dataclasses import dataclass
from decimal import Decimal
from typing import Annotated, Literal
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa

from domain.meta import Meta
from persistence.columns import LiteralText
from schemas.errors import CatalogueError, Undecodable
from tests.support.component import settings
from tests.support.records import PUT, Records, record_aggregate
from worker.composition import compose
from worker.console.pages.send import command_body_from_form, form_fields_for_schema
from worker.operations.drafts import build_validated_command_draft
from worker.runtime.showing import json_text
from worker.tooling.contract.comparison import compare_asyncapi_documents
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import render_catalogue_page

Money = Annotated[Decimal, Meta(digits=9, places=2)]


@dataclass(frozen=True)
class Line:
    product: str
    price: Money | None


@dataclass
class MutableLine:
    product: str


def component_with(**fields):
    return compose(settings(), [record_aggregate(fields)])


def catalogue_with(**fields):
    return build_asyncapi_document(component_with(**fields), "1")


@pytest.mark.parametrize(
    "text",
    [
        *("7", "0.1", "-2.5E-3", "5e-324", "1e308", "9007199254740992", "123456789012345680000"),
        "0.10000000000000001",  # as C's %.17g prints 0.1
        "0.1000000000000000055511151231257827021181583404541015625",
        "9.9999999999999992e+22",
    ],
)
def test_a_float_is_read_however_a_library_prints_it(sqlite, text):
    records = Records(sqlite, record_aggregate({"weight": float}))
    (event,) = records.put(b'{"weight": %s}' % text.encode())
    assert repr(event.body["weight"]) == repr(records.views()[0].weight) == repr(float(text))


@pytest.mark.parametrize(
    "text",
    [
        *("1e309", "1e-400", "7e-324", "1e99999999999999999999", "9007199254740993"),
        *("9007199254740993.0", "0.12345678901234567890123", "1.00000000000000000001"),
    ],
)
def test_a_number_that_a_float_would_change_is_refused(sqlite, text):
    records = Records(sqlite, record_aggregate({"weight": float}))
    (outcome,) = records.put(b'{"weight": %s}' % text.encode())
    assert outcome.body["reason"].startswith("weight: Not a finite number that a float holds")


@pytest.mark.parametrize(
    ("annotation", "ascending"),
    [
        (set[int | None], [None, -1, 9, 10]),
        (set[str], ["B", "a", "aa", "b", "ž"]),
        (frozenset[Money], ["-1.00", "9.00", "10.00"]),
        (set[frozenset[int]], [[], [1, 10], [2]]),
        (set[Line], [{"product": "tea", "price": price} for price in (None, "9.00", "10.00")]),
    ],
)
def test_a_set_is_published_and_shown_in_ascending_order(sqlite, annotation, ascending):
    records = Records(sqlite, record_aggregate({"items": annotation}))
    (event,) = records.put({"items": ascending[::-1]})
    assert event.body["items"] == ascending
    assert json.loads(json_text(records.views()[0]))["items"] == ascending


def test_equal_items_of_a_set_are_refused_however_they_are_written(sqlite):
    records = Records(sqlite, record_aggregate({"prices": set[Money]}))
    (outcome,) = records.put({"prices": ["1.5", "1.50"]})
    assert outcome.body["reason"].startswith("prices: Has the same item twice")


@pytest.mark.parametrize("item", [MutableLine, list[int], tuple[dict[str, int], ...]])
def test_a_set_of_unhashable_items_is_refused_at_the_start(item):
    with pytest.raises(CatalogueError, match=r"Put\.items .*must be hashable"):
        record_aggregate({"items": set[item]})


def test_a_stored_text_that_the_literal_lacks_is_not_loaded(database):
    table = sa.Table("sizes", sa.MetaData(), sa.Column("size", LiteralText(("S", "M"))))
    with database.engine.begin() as connection:
        table.create(connection)
        connection.execute(sa.text("INSERT INTO sizes VALUES ('XL')"))
        assert connection.scalar(sa.select(sa.func.count()).where(table.c.size == "XL")) == 1
        with pytest.raises(ValueError, match="not one of 'S', 'M'"):
            connection.scalar(table.select())


def test_the_page_shows_types_and_limits():
    weight = Annotated[float, Meta(min=0, max=1e30)]
    html = render_catalogue_page(
        catalogue_with(weight=weight, size=Literal["S", "M"], tags=set[str])
    )
    assert [text for text in ("0.0 to 1e+30", "one of S, M", "set: text") if text not in html] == []


@pytest.mark.parametrize("item", [str, int, float, UUID, Literal["S", "M", "L"]])
def test_the_example_of_a_set_has_distinct_items(item):
    component = component_with(items=Annotated[set[item], Meta(min_items=3)])
    (example, *_) = build_asyncapi_document(component, "1")["components"]["messages"][PUT][
        "examples"
    ]
    assert len(component.codec.decode(PUT, example["payload"]).items) == 3


@pytest.mark.parametrize(
    ("before", "after", "rule"),
    [
        (list[str], set[str], "command-repeats-refused"),
        (set[str], list[str], "event-repeats-allowed"),
        (Literal["S", "M"], Literal["S"], "command-value-removed"),
        (Literal["S"], Literal["S", "M"], "event-value-added"),
        (int, float, "event-type-widened"),
        (float, Annotated[float, Meta(min=0)], "command-range-narrowed"),
    ],
)
def test_the_catalogue_check_finds_a_breaking_change(before, after, rule):
    found = compare_asyncapi_documents(catalogue_with(value=before), catalogue_with(value=after))
    assert rule in {finding.rule.id for finding in found}


def test_the_send_form_makes_a_command_and_rounds_nothing():
    component = component_with(weight=float, size=Literal["7", "M"], tags=set[str])
    schema = build_asyncapi_document(component, "1")["components"]["messages"][PUT]["payload"]
    kinds = {field["name"]: field["kind"] for field in form_fields_for_schema(schema)}
    assert (kinds["weight"], kinds["size"], kinds["tags"]) == ("text", "choice", "json")

    filled = {"field.record_id": str(uuid4()), "field.size": "7", "field.tags": '["a"]'}
    content = command_body_from_form(schema, {**filled, "field.weight": "0.1"})
    command = component.codec.decode(
        PUT, build_validated_command_draft(component.codec, PUT, content).content
    )
    assert (command.weight, command.size, command.tags) == (0.1, "7", {"a"})
    content = command_body_from_form(
        schema, {**filled, "field.weight": "0.12345678901234567890123"}
    )
    with pytest.raises(Undecodable, match="weight"):
        build_validated_command_draft(component.codec, PUT, content)
