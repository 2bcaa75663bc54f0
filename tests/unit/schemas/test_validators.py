"""A validator that returns `False` makes a command invalid, with each version of marshmallow."""

import operator
from dataclasses import dataclass
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
from marshmallow import Schema, validate, validates, validates_schema
from marshmallow import fields as theirs

from domain import Command, message
from schemas import CommandSchema, fields
from schemas.catalogue import SchemaCatalogue
from schemas.codec import MessageCodec
from schemas.errors import Undecodable


@message
class Put(Command):
    value: Any = None


def is_positive(number):
    return number > 0


class Positive(validate.Validator):
    min = 1

    def __call__(self, value):
        return value > 0


@dataclass
class Line:
    count: int


class LineSchema(fields.PartSchema):
    part = Line
    count = fields.Integer(validate=is_positive)


class Tree(Schema):
    count = theirs.Integer(validate=is_positive)
    child = theirs.Nested(lambda: Tree)


class ByMethod:
    @validates("value")
    def check(self, value, **_):
        return value > 0


class AsWhole:
    @validates_schema
    def check(self, data, **_):
        return data["value"] > 0


def decode(field, value, *bases):
    members = {"type": "Put", "message": Put, "value": field}
    codec = MessageCodec(SchemaCatalogue([type("PutSchema", (*bases, CommandSchema), members)]))
    return codec.decode("Put", {"command_id": str(uuid4()), "value": value}).value


@pytest.mark.parametrize("kind", [fields.Integer, theirs.Integer])
@pytest.mark.parametrize(
    "validator",
    [
        lambda n: n > 0,
        partial(operator.lt, 0),
        range(1, 9).__contains__,
        Positive(),
        [validate.Range(max=9), is_positive],
        validate.And(validate.Range(max=9), validate.And(is_positive)),
    ],
)
def test_false_makes_a_command_invalid(kind, validator):
    assert decode(kind(validate=validator), 5) == 5
    with pytest.raises(Undecodable, match="value: Invalid value") as refusal:
        decode(kind(validate=validator), -500)
    assert refusal.value.kind == "invalid"


@pytest.mark.parametrize(
    ("field", "value", "path"),
    [
        (fields.List(fields.Integer(validate=is_positive)), [1, -5], "value.1"),
        (fields.List(fields.Integer(), validate=bool), [], "value"),
        (fields.Mapping(fields.Nested(LineSchema)), {"a": {"count": -5}}, "value.a.count"),
        (theirs.Tuple([theirs.Integer(validate=is_positive)]), [-5], "value.0"),
        (theirs.Nested(Tree), {"child": {"child": {"count": -5}}}, "value.child.child.count"),
        (fields.Boolean(validate=lambda is_accepted: is_accepted), False, "value"),
    ],
)
def test_false_counts_at_any_depth(field, value, path):
    with pytest.raises(Undecodable) as refusal:
        decode(field, value)
    assert list(refusal.value.errors) == [path]


@pytest.mark.parametrize("base", [ByMethod, AsWhole])
def test_what_a_method_of_the_schema_returns_means_nothing(base):
    assert decode(fields.Integer(), -500, base) == -500


class Choice(validate.OneOf):
    pass


@pytest.mark.parametrize(
    "validator",
    [
        validate.OneOf([True, False]),
        validate.Equal(False),
        validate.And(validate.OneOf([True, False])),
        Choice([True, False]),
        lambda value: None,
    ],
)
def test_the_value_false_stays_valid(validator):
    assert decode(fields.Boolean(validate=validator), False) is False


def test_a_function_may_return_a_zero_that_it_was_given():
    assert decode(fields.Integer(validate=lambda number: number), 0) == 0


def test_the_catalogue_can_still_read_the_limits_of_a_validator():
    field = fields.Integer(validate=Positive())
    decode(field, 5)
    assert field.validators[0].min == 1
