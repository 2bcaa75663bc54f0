"""The contract says of each message exactly what the codec takes and what it writes."""

import re
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID, uuid4

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from jsonschema import Draft7Validator, FormatChecker
from marshmallow import fields as theirs
from marshmallow import validate

from domain.messages import Command, Event
from schemas import fields
from schemas.base import CommandSchema, EventSchema
from schemas.builtin import BUILTIN_SCHEMAS as OF_ALL
from schemas.catalogue import SchemaCatalogue
from schemas.codec import MessageCodec
from schemas.contract import build_message_contract
from schemas.errors import Undecodable
from schemas.fields import PartSchema
from schemas.fields.base import said
from schemas.json_body import parse_json_body, to_compact_json
from tests.support.schema_strategies import from_schema


class Status(Enum):
    OPEN = "open"
    CLOSED = "closed"


@dataclass(frozen=True)
class Line:
    product: str
    price: Decimal
    note: str | None = None


@dataclass(frozen=True)
class Box:
    """A part that contains itself."""

    name: str
    boxes: tuple[Any, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Everything(Command):
    thing_id: UUID = field(default_factory=uuid4)
    name: str
    code: str = "AB"
    number: int
    small: int = 1
    price: Decimal
    share: Decimal = Decimal("0.5")
    whole: bool
    day: date
    at: datetime | None = None
    status: Status
    mood: Status | None = None
    line: Line
    spare: Line | None = None
    lines: tuple[Line, ...]
    sizes: dict[str, int]
    matrix: tuple[tuple[int | None, ...], ...] = ()
    theirs: str = "x"


@dataclass(frozen=True, kw_only=True)
class Fill(Command):
    box: Box


@dataclass(frozen=True, kw_only=True)
class Done(Event):
    thing_id: UUID
    name: str
    lines: tuple[Line, ...]
    status: Status | None = None


class LineSchema(PartSchema):
    part = Line
    product = fields.Text(required=True, min_length=1, max_length=8)
    price = fields.Decimal(digits=18, places=2, min=Decimal("0.01"), required=True)
    note = fields.Text(allow_none=True)


class BoxSchema(PartSchema):
    part = Box
    name = fields.Text(required=True)
    boxes = fields.List(theirs.Nested(lambda: BoxSchema()))  # noqa: PLW0108 - itself, later


class EverythingSchema(CommandSchema):
    type = "thing.Everything"
    message = Everything

    thing_id = fields.Uuid()
    name = fields.Text(required=True, metadata=said("What people call it.", "a lamp"))
    code = fields.Text(min_length=2, max_length=2)
    number = fields.Integer(required=True)
    small = fields.Integer(min=-1, max=3)
    price = fields.Decimal(digits=18, places=2, required=True)
    share = fields.Decimal(digits=4, places=3, min=Decimal(0), max=Decimal("1.5"))
    whole = fields.Boolean(required=True)
    day = fields.Date(required=True)
    at = fields.Timestamp(allow_none=True)
    status = fields.Enum(Status, required=True)
    mood = fields.Enum(Status, allow_none=True)
    line = fields.Nested(LineSchema, required=True)
    spare = fields.Nested(LineSchema, allow_none=True)
    lines = fields.List(fields.Nested(LineSchema), required=True, min_items=1, max_items=3)
    sizes = fields.Mapping(fields.Integer(min=0), required=True, max_items=3)
    matrix = fields.List(fields.List(fields.Integer(allow_none=True)))
    theirs = theirs.String(validate=validate.Length(max=3))


class FillSchema(CommandSchema):
    type = "thing.Fill"
    message = Fill
    box = fields.Nested(BoxSchema, required=True)


class DoneSchema(EventSchema):
    type = "thing.Done"
    message = Done
    thing_id = fields.Uuid(required=True)
    name = fields.Text(required=True, max_length=8)
    lines = fields.List(fields.Nested(LineSchema), required=True, max_items=1)
    status = fields.Enum(Status)


CATALOGUE = SchemaCatalogue((EverythingSchema, FillSchema, DoneSchema, *OF_ALL))
CONTRACT = build_message_contract(CATALOGUE)
EVERYTHING, FILL, *_ = CONTRACT.commands
DONE, REJECTED, FAILED, *_ = CONTRACT.events
PROPERTIES: dict[str, Any] = EVERYTHING.payload["properties"]
codec = MessageCodec(CATALOGUE)


def decode(content: dict[str, Any]) -> Command:
    return codec.decode("thing.Everything", content)


def refused(content: dict[str, Any]) -> set[str]:
    """Return the fields that are named where the content is refused."""
    with pytest.raises(Undecodable) as refusal:
        decode(content)
    assert refusal.value.kind == "invalid"
    return {name.partition(".")[0] for name in refusal.value.errors}


def good() -> dict[str, Any]:
    return dict(EVERYTHING.examples[0])


def schemas_within(value: Any) -> list[dict[str, Any]]:
    """Return every JSON Schema in one."""
    result = [value]
    for name in ("items", "additionalProperties", "propertyNames", "not"):
        if isinstance(value.get(name), dict):
            result += schemas_within(value[name])
    for inner in (*value.get("properties", {}).values(), *value.get("anyOf", ())):
        result += schemas_within(inner)
    return result


@settings(max_examples=3)  # each takes long, and each field has more of its own
@given(from_schema(EVERYTHING.payload))
def test_what_is_as_the_contract_says_is_accepted(content):
    assert isinstance(decode(content), Everything)


@pytest.mark.parametrize("name", PROPERTIES)
def test_a_value_that_is_as_the_contract_says_is_accepted(name):
    @settings(max_examples=10)
    @given(from_schema(PROPERTIES[name]))
    def each(value: Any) -> None:
        assert isinstance(decode({**good(), name: value}), Everything)

    each()


@pytest.mark.parametrize("name", PROPERTIES)
def test_a_value_that_is_not_as_the_contract_says_is_refused_by_its_field(name):
    @settings(max_examples=10)
    @given(from_schema({"not": PROPERTIES[name]}))
    def each(value: Any) -> None:
        assert refused({**good(), name: value}) == {name}

    each()


# Strings that look right; what hypothesis makes of `not` is mostly something else.
NEARLY = {
    "thing_id": ["", "x", "123e4567e89b12d3a456426614174000"],
    "name": [None, "a\0b", "\ud83d", "\ud83d\ud83d"],
    "code": ["", "A", "ABC"],
    "number": [2**63, -(2**63) - 1, 1.5],
    "small": [-2, 4],
    "price": ["1.234", "01", "1e2", "1,5", "10000000000000000.00"],
    "share": ["-0.001", "1.501", "2"],
    "whole": ["true", 0],
    "day": ["31.01.2026", "2026-1-31", "20260131", "2026-01-3\N{ARABIC-INDIC DIGIT ONE}"],
    "at": ["2026-01-31T12:00:00+0100", "2026-01-31T12:00:00", "2026-01-31\t12:00:00Z", "now"],
    "status": ["OPEN", None],
    "mood": ["sad"],
    "line": [{"product": "", "price": "1"}, {"product": "x", "price": "0"}, {}],
    "lines": [[], [{"product": "x", "price": "1"}] * 4, {}],
    "sizes": [{"a": -1}, {"a\0": 1}, {"a": 1, "b": 1, "c": 1, "d": 1}, []],
    "matrix": [[1], [["1"]], [None]],
    "theirs": ["long"],
}


@pytest.mark.parametrize(("name", "value"), [(n, v) for n, vs in NEARLY.items() for v in vs])
def test_contract_and_codec_refuse_the_same(name, value):
    assert not Draft7Validator(PROPERTIES[name]).is_valid(value)
    assert refused({**good(), name: value}) == {name}


# Takes all forms of ISO 8601, as many validators do, and others not even look at a format.
LENIENT = FormatChecker(formats=())
LENIENT.checks("date", raises=ValueError)(date.fromisoformat)
LENIENT.checks("date-time", raises=ValueError)(datetime.fromisoformat)
TEXTS = {
    name: [*schema["examples"], *(["2026-01-31T12:00:00+01:00"] if name == "at" else [])]
    for name, schema in PROPERTIES.items()
    if "string" in schema.get("type", ()) and "examples" in schema
}


ODD = "\0\t 01\N{ARABIC-INDIC DIGIT ONE}+-.,:TtZz\ud83d\udc4d\uffff\N{THUMBS UP SIGN}"


@st.composite
def nearly(draw: st.DrawFn, texts: list[str]) -> str:
    """Return one of the texts with a few characters more, less or replaced."""
    text = list(draw(st.sampled_from(texts)))
    for _ in range(draw(st.integers(0, 3))):
        at = draw(st.integers(0, len(text)))
        text[at : at + draw(st.integers(0, 1))] = draw(st.sampled_from(["", *ODD]))
    return "".join(text)


@pytest.mark.parametrize("name", TEXTS)
@pytest.mark.parametrize("count", [50, pytest.param(300, marks=pytest.mark.long)])
def test_a_text_that_a_lenient_validator_accepts_is_accepted(name, count):
    validator = Draft7Validator(PROPERTIES[name], format_checker=LENIENT)

    @settings(max_examples=count, derandomize=True, database=None)
    @given(nearly(TEXTS[name]))
    def each(value: str) -> None:
        if validator.is_valid(value):
            assert isinstance(decode({**good(), name: value}), Everything)

    each()


@pytest.mark.parametrize(
    ("name", "written", "read"),
    [
        ("number", "7.0", 7),
        ("number", "-7e0", -7),
        ("number", "1.5E3", 1500),
        ("number", "-0.0", 0),
        ("number", "9007199254740993.0", 2**53 + 1),
        ("small", "-1.0", -1),
        ("sizes", '{"S": 1.0, "M": 2}', {"S": 1, "M": 2}),
        ("matrix", "[[1.0, null], [2]]", ((1, None), (2,))),
    ],
)
def test_a_number_without_fraction_is_whole_however_it_is_written(name, written, read):
    value = parse_json_body(f'{{"value": {written}}}'.encode())["value"]
    assert Draft7Validator(PROPERTIES[name]).is_valid(value)
    command = decode({**good(), name: value})
    assert repr(getattr(command, name)) == repr(read)


@pytest.mark.parametrize(
    "written", ["7.5", "7.00000000000000000001", "9007199254740992.5", "1e-400", "1e999", "1e300"]
)
def test_a_number_that_is_not_whole_or_too_large_is_refused_by_name(written):
    value = parse_json_body(f'{{"value": {written}}}'.encode())["value"]
    assert refused({**good(), "number": value}) == {"number"}


@given(st.sampled_from(EVERYTHING.payload["required"]))
def test_what_the_contract_requires_is_refused_where_it_is_missing(name):
    content = good()
    del content[name]
    assert refused(content) == {name}


@given(st.text(st.characters(codec="utf-8"), max_size=20).filter(lambda n: n not in PROPERTIES))
def test_unknown_fields_are_refused_as_the_contract_says(name):
    assert EVERYTHING.payload["additionalProperties"] is False
    assert len(refused({**good(), name: 1})) == 1


def test_null_is_as_absent_where_a_field_may_be_left_out():
    optional = PROPERTIES.keys() - set(EVERYTHING.payload["required"])
    for name in optional - {"theirs"}:
        assert Draft7Validator(PROPERTIES[name]).is_valid(None), name
    assert not any(Draft7Validator(PROPERTIES[n]).is_valid(None) for n in ("name", "line"))


def test_examples_are_messages():
    for message in CONTRACT.commands:
        assert message.examples
        for example in message.examples:
            codec.decode(message.type, example)


def test_the_least_example_has_what_is_required_and_nothing_else():
    full, least = EVERYTHING.examples
    assert full.keys() == PROPERTIES.keys()
    assert least.keys() == set(EVERYTHING.payload["required"])


def test_an_author_gives_a_field_a_description_and_an_example():
    assert PROPERTIES["name"]["description"] == "What people call it."
    assert PROPERTIES["name"]["examples"] == ["a lamp"]


def test_a_field_of_a_teams_own_that_says_nothing_may_be_anything():
    class Shouted(fields.Field[str]):
        def to_wire(self, value: str) -> str:
            return value

        def from_wire(self, value: Any) -> str:
            return str(value)

    class Schema(FillSchema):
        box = Shouted(required=True)

    (shout,) = build_message_contract(SchemaCatalogue([Schema])).commands
    assert shout.payload["properties"]["box"] == {}
    assert shout.examples == []


def test_a_part_that_contains_itself_is_a_reference():
    box = CONTRACT.parts["command.BoxSchema"]
    reference = {"$ref": "#/components/schemas/command.BoxSchema"}
    assert FILL.payload["properties"]["box"] == reference
    assert box["properties"]["boxes"]["items"] == reference


def test_events_are_open_and_their_parts_too():
    assert not any(
        "additionalProperties" in schema
        for message in CONTRACT.events
        for schema in schemas_within(message.payload)
        if "properties" in schema
    )


def test_an_event_is_as_the_contract_says():
    line = Line(product="x" * 100, price=Decimal("1.00"))
    event = Done(command_id=uuid4(), thing_id=uuid4(), name="\0" * 9, lines=(line, line))
    written = parse_json_body(to_compact_json(CATALOGUE.by_class[Done].write(event)).encode())
    assert list(Draft7Validator(DONE.payload).iter_errors(written)) == []
    assert not Draft7Validator(DONE.payload).is_valid({**written, "lines": [{"product": "x"}]})


def test_a_failure_may_have_no_command():
    assert "null" in FAILED.payload["properties"]["command_id"]["type"]
    assert REJECTED.payload["properties"]["command_id"]["type"] == "string"


DRAFT_07 = set(Draft7Validator.META_SCHEMA["properties"])


def test_no_keyword_is_of_a_later_draft_than_07():
    messages = [*CONTRACT.commands, *CONTRACT.events]
    for payload in [*(message.payload for message in messages), *CONTRACT.parts.values()]:
        Draft7Validator.check_schema(payload)
        for schema in schemas_within(payload):
            assert {name for name in schema if not name.startswith("x-")} <= DRAFT_07


def test_openapis_own_words_are_left_out():
    class Schema(FillSchema):
        box = theirs.Raw(required=True, metadata={"deprecated": True, "nullable": True, "x-y": 1})

    (message,) = build_message_contract(SchemaCatalogue([Schema])).commands
    assert message.payload["properties"]["box"] == {"x-y": 1}


# A piece of a regular expression that Go, PHP, Java, .NET and JavaScript read alike.
PIECE = r"[^\\(]|\((?!\?)|\\x[0-9a-f]{2}|\\[.\\]"


def test_patterns_mean_the_same_in_every_language():
    for message in CONTRACT.commands:
        for schema in schemas_within(message.payload):
            assert re.fullmatch(f"({PIECE})*", schema.get("pattern", ""))


@pytest.mark.parametrize(
    ("pattern", "word"),
    [
        (r"^(?:[A-Z]{2}|\d+)\.\x20\\A$", "pattern"),
        (r"^(?=a)", "x-pattern"),
        (r"(?P<sign>[+-])", "x-pattern"),
        (r"[A-Z]\Z", "x-pattern"),
        (r"(a|b)\1", "x-pattern"),
        (r"[^\u0000]", "x-pattern"),
    ],
)
def test_a_pattern_that_only_python_knows_is_told_apart(pattern, word):
    class Schema(FillSchema):
        box = fields.Text(required=True, validate=validate.Regexp(pattern))

    (message,) = build_message_contract(SchemaCatalogue([Schema])).commands
    box = message.payload["properties"]["box"]
    assert {name: said for name, said in box.items() if "pattern" in name} == {word: pattern}


def test_each_object_has_a_title_that_can_be_the_name_of_a_class():
    objects = {
        schema["title"]: schema
        for message in (*CONTRACT.commands, *CONTRACT.events)
        for schema in schemas_within(message.payload)
        if "properties" in schema
    }
    assert objects.keys() == {
        *("ThingEverything", "ThingEverythingLine", "ThingFill"),
        *("ThingDone", "ThingDoneLine", "CommandRejected", "CommandFailed"),
        *("CancelCommand", "CommandCancelled", "CommandAccepted"),
        *("SendSnapshot", "SnapshotBegun", "SnapshotSent"),
    }
    assert {part["title"] for part in CONTRACT.parts.values()} == {"CommandBoxSchema"}


def test_the_title_of_a_later_version_is_another_one():
    class Later(FillSchema):
        version = 2

    titles = [
        message.payload["title"]
        for message in build_message_contract(SchemaCatalogue([FillSchema, Later])).commands
    ]
    assert titles == ["ThingFill", "ThingFillV2"]
