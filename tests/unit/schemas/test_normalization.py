"""Equivalent JSON from different languages is normalized to the same content."""

from typing import Any

import pytest
from marshmallow import Schema, fields

from schemas import fields as wire
from schemas.fields import Text, Uuid
from schemas.fields.fast_schema import FastSchema, normalize_nulls_and_whole_floats
from schemas.json_body import parse_json_body

ID = "00000000-0000-0000-0000-00000000000a"


class Line(Schema):
    product = Uuid(required=True)
    note = Text()
    parts = fields.List(fields.Nested(lambda: Line()))  # noqa: PLW0108 - not there yet


class Order(Schema):
    buyer = Uuid(data_key="buyerId")
    name = Text(required=True)
    discount = fields.Integer(allow_none=True)
    lines = fields.List(fields.Nested(Line))
    many = fields.Nested(Line, many=True)
    friends = fields.Dict(keys=Text(), values=Uuid())
    other = fields.UUID()
    ids = fields.List(Uuid())


def normal(content: dict[str, Any]) -> dict[str, Any]:
    result: dict[str, Any] = normalize_nulls_and_whole_floats(Order(), content)
    return result


@pytest.mark.parametrize(
    ("content", "left"),
    [
        ({"buyerId": None}, {}),
        ({"lines": None}, {}),
        ({"lines": [{"product": ID, "note": None}]}, {"lines": [{"product": ID}]}),
    ],
)
def test_null_in_an_optional_field_is_left_out(content, left):
    assert normal(content) == left


@pytest.mark.parametrize("name", ["name", "discount", "unknown", "buyer"])
def test_null_stays_where_it_is_wrong_or_means_something(name):
    assert normal({name: None}) == {name: None}


@pytest.mark.parametrize("value", [1, "x", [1, None, "x"], {"a": 1}, True, [[]], {}])
@pytest.mark.parametrize("name", ["buyerId", "lines", "many", "friends", "ids"])
def test_what_does_not_fit_the_schema_is_left_to_it(name, value):
    assert normal({name: value}) == {name: value}


@pytest.mark.parametrize("number", ["7.0", "9007199254740993.0"])
def test_a_whole_number_is_exact_in_a_field_of_marshmallow_inside_of_ours(number):
    inner = wire.List(wire.Mapping(fields.Integer()))
    schema = type("One", (FastSchema,), {"field": inner})()
    content = parse_json_body(f'{{"field": [{{"a": {number}}}]}}'.encode())
    assert repr(schema.read(content)["field"]) == f"({{'a': {number[:-2]}}},)"
