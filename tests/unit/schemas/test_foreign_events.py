"""How the JSON of foreign events is read."""

from dataclasses import InitVar, dataclass, field, make_dataclass
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum, Flag, IntEnum
from typing import Annotated, Any, Literal
from uuid import UUID

import pytest
from marshmallow import ValidationError

from domain import Meta
from schemas.errors import Undecodable
from schemas.fields import Timestamp
from schemas.foreign_events import ForeignEventReader
from worker import Envelope

Money = Annotated[Decimal, Meta(digits=6, places=2, min=0)]
GUID = UUID("7d444840-9dc0-11d1-b245-5ffdce74fad2")
NOON = datetime(2026, 1, 31, 12, tzinfo=UTC)


class Status(IntEnum):
    OPEN = 0
    PAID = 1


class Handling(Flag):
    FRAGILE = 1
    COLD = 2


class Carrier(Enum):
    POST = "post"
    OTHER = "other"

    @classmethod
    def _missing_(cls, value: object) -> "Carrier":
        return cls.OTHER


@dataclass(frozen=True)
class Line:
    price: Annotated[Decimal, Meta(name="UnitPrice")]
    note: str = "none"


@dataclass(frozen=True)
class Paid:
    order_id: Annotated[int, Meta(name="OrderId")]
    lines: Annotated[dict[str, list[Line]], Meta(name="Lines")] = field(default_factory=dict)
    coupon: str | None = "unknown"


@dataclass
class Remark:
    text: str = ""


@dataclass
class Wrapped:
    envelope: Envelope


@dataclass
class Tree:
    children: "list[Tree]"


@dataclass
class NeedsSecret:
    secret: InitVar[str]


def php_time(zone: str) -> str:
    return f'{{"date": "2026-01-31 12:00:00.000000", "timezone_type": 3, "timezone": "{zone}"}}'


def read_value(hint: Any, json_text: str) -> Any:
    reader = ForeignEventReader[Any](make_dataclass("Event", [("value", hint)]))
    return reader.read(f'{{"value": {json_text}}}'.encode()).value


@pytest.mark.parametrize(
    ("hint", "json_text", "expected"),
    [
        (Decimal, "12.5", "12.5"),
        (Decimal, "12.500", "12.500"),
        (Decimal, "1E+2", "100"),
        (Decimal, "12", "12"),
        (Decimal, "-0.0", "0.0"),
        (Decimal, '"12.50"', "12.50"),
        (Decimal, "79228162514264337593543950335.1", "79228162514264337593543950335.1"),
        (Decimal, "0.10000000000000001", "0.10000000000000001"),
        (Money, "12.5", "12.50"),
        (Money, "12.500", "12.50"),
        (Money, "1E+2", "100.00"),
        (Money, "12", "12.00"),
        (Money, "9999.99", "9999.99"),
        (Money, "0E+999999", "0.00"),
    ],
)
def test_a_decimal_is_read_exactly(hint: Any, json_text: str, expected: str) -> None:
    assert repr(read_value(hint, json_text)) == f"Decimal('{expected}')"


@pytest.mark.parametrize(
    ("hint", "json_text", "expected"),
    [
        (UUID, f'"{str(GUID).upper()}"', GUID),
        (UUID, f'"{{{GUID}}}"', GUID),
        (UUID, f'"{GUID.hex}"', GUID),
        (datetime, '"2026-01-31T12:00:00.1234567Z"', NOON.replace(microsecond=123456)),
        (datetime, '"2026-01-31T13:00:00.0000000+01:00"', NOON),
        (datetime, '"2026-01-31T06:30:00.000-0530"', NOON),
        (datetime, '"2026-01-31 13:00:00+01"', NOON),
        (datetime, '"2026-01-31T12:00Z"', NOON),
        (datetime, '"2026-01-31T13:00+01:00[Europe/Paris]"', NOON),
        (datetime, '"2026-01-31T12:00:00Z[!Etc/GMT+0][u-ca=iso8601]"', NOON),
        (datetime, '"2026-01-31 12:00:00 UTC"', NOON),
        (datetime, '"2026-01-31 13:00:00 +0100 CET"', NOON),
        (datetime, '"20260131T120000,5Z"', NOON.replace(microsecond=500_000)),
        (datetime, '"Sat, 31 Jan 2026 12:00:00 GMT"', NOON),
        (datetime, '"31 Jan 2026 12:00:00 -0000"', NOON),
        (datetime, '"\\/Date(1769860800000+0100)\\/"', NOON),
        (datetime, php_time("UTC"), NOON),
        (date, '"2026-01-31T00:00:00.000+01:00"', NOON.date()),
        (date, "[2026, 1, 31]", NOON.date()),
        (UUID, f'"{GUID.urn}"', GUID),
        (int, '"-9007199254740993"', -9007199254740993),
        (float, '"0.1"', 0.1),
        (bool, '"False"', False),
        (bool, "1", True),
        (dict[str, int], "[]", {}),
        (Remark, "[]", Remark()),
        (Status, '"1"', Status.PAID),
        (Literal[1, "1"], '"1"', "1"),
        (Status, "1", Status.PAID),
        (Handling, "3", Handling.FRAGILE | Handling.COLD),
        (Carrier, '"drone"', Carrier.OTHER),
        (Literal[1, "two"], "1.0", 1),
        (int, "9007199254740993.0", 9007199254740993),
        (float, "0.1", 0.1),
        (frozenset[int], "[1, 1]", frozenset({1})),
        (tuple[int | None, ...], "[1, null]", (1, None)),
    ],
)
def test_the_spellings_of_other_platforms_are_read(
    hint: Any, json_text: str, expected: object
) -> None:
    value = read_value(hint, json_text)
    assert (type(value), value) == (type(expected), expected)


@pytest.mark.parametrize(
    ("hint", "json_text", "reason"),
    [
        (Money, "12.505", "more than 2 decimal places"),
        (Money, "12.5000000000000000000000000000001", "more than 2 decimal places"),
        (Money, "10000", "more than 4 digits"),
        (Money, "-0.01", "less than 0"),
        (Decimal, "1E+999999999", "more than 1000 digits"),
        (Decimal, "1E-999999999", "more than 1000 decimal places"),
        (Decimal, "1E+99999999999999999999", "Not a decimal"),
        (Decimal, "true", "Not a decimal"),
        (Decimal, "NaN", "Not a decimal"),
        (Decimal, '"12,5"', "Not a decimal"),
        (float, "Infinity", "Not a finite number"),
        (int, "1.5", "Not an integer"),
        (int, "1E-99999999999999999999", "Not an integer"),
        (int, "null", "may not be null"),
        (datetime, '"2026-01-31T12:00:00.1234567"', "Has no time zone"),
        (datetime, "1769860800", "Not a valid RFC 3339"),
        (datetime, '"2026-01-31T12:00:00[Europe/Paris]"', "Has no time zone"),
        (datetime, '"Sat, 31 Jan 2026 12:00:00 CST"', "Not a valid"),
        (datetime, '"Sat, 32 Jan 2026 12:00:00 GMT"', "Not a valid"),
        (datetime, '"/Date(999999999999999)/"', "outside the years 1 to 9999"),
        (datetime, '"/Date(-62135600400000+0100)/"', "outside the years 1 to 9999"),
        (datetime, '"9999-12-31T23:59:60Z"', "outside the years 1 to 9999"),
        (Remark, '{"text": "a", "text": "b"}', "occurs twice"),
        (dict[str, int], '{"a": 1, "a": 2}', "twice"),
        (int | None, '1, "value": null', "occurs twice"),
        (datetime, php_time("Europe/Paris"), "Not a valid"),
        (date, '"2026-01-31T23:00:00Z"', "Not a valid date"),
        (date, "[2026, 2, 30]", "Not a valid date"),
        (date, "[31, 1, 26]", "Not a valid date"),
        (int, '"007"', "Not an integer"),
        (int, '"1.000"', "Not an integer"),
        (int, '"12E3"', "Not an integer"),
        (int, "true", "Not an integer"),
        (float, '"9007199254740993"', "Not a finite number"),
        (bool, "2", "Not"),
        (str, "7", "Not"),
        (dict[str, int], "[1]", "Not a JSON object"),
        (list[int], "{}", "Not a JSON array"),
        (Status, "2", "Not one of 0, 1"),
        (Status, "true", "Not one of 0, 1"),
        (Literal[1], "true", "Not one of 1"),
    ],
)
def test_a_value_is_never_rounded_or_guessed(hint: Any, json_text: str, reason: str) -> None:
    with pytest.raises(Undecodable, match=f"value[:.].*{reason}"):
        read_value(hint, json_text)


def test_unknown_fields_nulls_and_a_byte_order_mark_are_accepted_at_every_depth() -> None:
    body = (
        '\ufeff{"$type": "Paid", "OrderId": 7, "coupon": null, "Ratio": NaN,'
        ' "Lines": {"a": [{"UnitPrice": 1.10, "note": null, "Sku": {"x": 1}}]}}'
    )
    event = ForeignEventReader(Paid).read(body.encode())
    assert event == Paid(7, {"a": [Line(Decimal("1.10"))]}, None)


def test_a_name_may_be_repeated_wherever_it_is_ignored() -> None:
    body = b'{"OrderId": 7, "x": 1, "x": 2, "Tags": [{"OrderId": 1, "OrderId": 2}]}'
    assert ForeignEventReader(Paid).read(body) == Paid(7)


@pytest.mark.parametrize("text", ["0001-01-01T00:00:00+01:00", "9999-12-31T23:59:59.999999-05:00"])
def test_a_time_at_an_end_of_the_calendar_is_read_but_fits_no_command(text: str) -> None:
    moment = read_value(datetime, f'"{text}"')
    assert moment.isoformat() == text
    with pytest.raises(ValueError, match="outside the years 1 to 9999"):
        Timestamp().to_wire(moment)
    with pytest.raises(ValidationError, match="outside the years 1 to 9999"):
        Timestamp().from_wire(text)


def test_a_missing_field_is_named_by_its_path_with_the_key_that_resembles_it() -> None:
    body = b'{"OrderId": 7, "Lines": {"a": [{"unit_price": 1}]}}'
    with pytest.raises(Undecodable, match=r'Lines\.a\.0\.UnitPrice: Missing.*name="unit_price"'):
        ForeignEventReader(Paid).read(body)


def test_a_field_may_have_the_name_of_an_attribute_of_schemas() -> None:
    event_class = make_dataclass("Event", [("Meta", int), ("part", int), ("fields", int)])
    event = ForeignEventReader[Any](event_class).read(b'{"Meta": 1, "part": 2, "fields": 3}')
    assert event == event_class(1, 2, 3)


@pytest.mark.parametrize(
    ("hint", "reason"),
    [
        (bytes, "use str, int"),
        (int | str, "use str, int"),
        (Wrapped, "as a field of the event's own class"),
        (list[Envelope], "as a field of the event's own class"),
        (Tree, "Tree contains itself"),
        (NeedsSecret, "cannot be created from its fields.*secret"),
        (set[list[int]], "must be hashable"),
        (Annotated[Decimal, Meta(digits=5)], "digits needs places"),
    ],
)
def test_a_type_that_cannot_be_read_is_refused_at_once(hint: Any, reason: str) -> None:
    with pytest.raises(TypeError, match=f"Event.value has no JSON form: .*{reason}"):
        ForeignEventReader(make_dataclass("Event", [("value", hint)]))
