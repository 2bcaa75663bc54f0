"""A limit of another library in an incoming field is refused, unless one of ours is beside it."""

from dataclasses import dataclass, make_dataclass
from datetime import date, datetime
from decimal import Decimal
from typing import Annotated, NewType

import annotated_types
import marshmallow
import msgspec
import pydantic
import pytest
from annotated_types import Gt
from pydantic import Field, PositiveInt
from sqlalchemy import BigInteger, Column, MetaData, Table

from domain import AggregateRoot, Command, CommandHandler, Meta, Task, handles, message
from persistence import Mapping
from schemas import CommandSchema, fields
from schemas.catalogue import SchemaCatalogue, derive_missing_schemas_and_fields
from schemas.errors import CatalogueError
from worker import Aggregate, Subscription, TaskHandler
from worker.composition import build_message_catalogue
from worker.definition.component import ComponentDefinition

MONEY = Meta(digits=9, places=2)


@dataclass
class Line:
    count: PositiveInt


class LineSchema(fields.PartSchema):
    part = Line
    count = fields.Integer(min=1)


class Even(fields.Integer):
    pass


def start(hint, *default, **members):
    attributes = [("value", hint, *default)]
    command = make_dataclass("Order", attributes, bases=(Command,), frozen=True, kw_only=True)
    schema = type("OrderSchema", (CommandSchema,), {"message": command, **members})
    SchemaCatalogue(derive_missing_schemas_and_fields([schema], {command: "order.Order"}, {}))


def pydantic_part(hint):
    return pydantic.dataclasses.dataclass(make_dataclass("Part", [("inner", hint)]))


@pytest.mark.parametrize(
    ("hint", "words"),
    [
        (
            Annotated[int, Field(gt=0)],
            r"Order\.value .*: gt=0\. Add .*min=<the first value above 0",
        ),
        (pydantic.conint(le=9), r"le=9\. Add `Meta\(max=9\)"),
        (Annotated[date, Gt(date.min)], "`__post_init__`"),
        (Annotated[int, marshmallow.validate.Range(min=1)], "the validator Range"),
        (Annotated[int, msgspec.Meta(ge=0)], "ge=0"),
        (Annotated[int, Gt(0), Meta(description="An amount.")], "gt=0"),
        (Annotated[int, Gt(0), Meta(max=9)], "gt=0"),
        (Annotated[int, annotated_types.Interval(ge=1, lt=9), Meta(min=1)], "lt=9"),
        (Annotated[Decimal, MONEY, Gt(0)], "gt=0"),
        (Annotated[Decimal, MONEY, pydantic.AfterValidator(abs)], "the validator abs"),
        (Annotated[date, pydantic.PastDate()], "PastDate.*`__post_init__`"),
        (pydantic.constr(pattern="^A"), "pattern="),
        (Annotated[list[int], annotated_types.MinLen(1)], "min_items"),
        (Annotated[list[PositiveInt], Meta(min_items=1)], "gt=0"),
        (NewType("Count", PositiveInt) | None, "gt=0"),
        (dict[str, tuple[pydantic.NegativeInt, ...]], "lt=0"),
        (list[Line], r"Line\.count"),
        (pydantic_part(Line), r"Line\.count"),
    ],
)
def test_a_limit_of_another_library_is_refused(hint, words):
    with pytest.raises(CatalogueError, match=words):
        start(hint)


def test_a_limit_in_the_default_is_refused():
    with pytest.raises(CatalogueError, match="gt=0"):
        start(int, Field(gt=0))


@pytest.mark.parametrize(
    "hint",
    [
        Annotated[int, Field(gt=0), Meta(min=1)],
        Annotated[PositiveInt | None, Meta(min=1)],
        list[Annotated[PositiveInt, Meta(min=1)]],
        Annotated[float, Gt(0), Meta(min=0.01)],
        Annotated[Decimal, MONEY, Field(max_digits=9, decimal_places=2)],
        Annotated[str, Field(max_length=3, pattern="^A"), Meta(max_length=3)],
        Annotated[list[int], annotated_types.Len(max_length=5), Meta(max_items=5)],
        Annotated[int, Field(description="no limit"), msgspec.Meta(title="none"), "text"],
        Annotated[int, pydantic.PlainSerializer(str)],
        Annotated[datetime, msgspec.Meta(tz=True)],
        pydantic_part(PositiveInt),
    ],
)
def test_a_limit_beside_ours_or_no_limit_is_allowed(hint):
    start(hint)


def check(self, value, **_):
    pass


@pytest.mark.parametrize(
    ("hint", "members"),
    [
        (PositiveInt, {"value": fields.Integer(min=1)}),
        (PositiveInt, {"value": marshmallow.fields.Integer(validate=lambda n: n > 0)}),
        (PositiveInt, {"value": Even()}),
        (list[Line], {"value": fields.List(fields.Nested(LineSchema))}),
        (
            PositiveInt,
            {
                "value": fields.Integer(required=True),
                "check": marshmallow.validates("value")(check),
            },
        ),
    ],
)
def test_a_schema_of_the_project_may_have_the_limit(hint, members):
    start(hint, **members)


@pytest.mark.parametrize("field", [fields.Integer(), marshmallow.fields.Integer()])
def test_a_meta_does_not_count_if_a_schema_of_the_project_reads_the_field(field):
    with pytest.raises(CatalogueError, match="set the limit there"):
        start(Annotated[PositiveInt, Meta(min=1)], value=field)


def test_a_check_of_the_whole_schema_does_not_count():
    whole = marshmallow.validates_schema(lambda *_, **__: None)
    with pytest.raises(CatalogueError, match="gt=0"):
        start(PositiveInt, value=fields.Integer(required=True), check=whole)


def test_a_limit_in_a_task_is_refused():
    @message
    class Refund(Task):
        amount: PositiveInt

    class Refunds(TaskHandler):
        @handles(Refund)
        def refund(self, task): ...

    with pytest.raises(CatalogueError, match=r"Refund\.amount"):
        build_message_catalogue(ComponentDefinition((), task_handlers=(Refunds,)))


@pytest.mark.parametrize("hint", [PositiveInt, list[Line], dict[str, PositiveInt]])
def test_a_limit_in_a_subscribed_event_is_refused(hint):
    with pytest.raises(CatalogueError, match="gt=0"):
        subscribe(hint)


@pytest.mark.parametrize("kind", [int, float, Decimal])
def test_a_subscribed_event_may_have_a_meta_beside_it(kind):
    subscribe(Annotated[kind, Gt(0), Meta(min=1)])


def subscribe(hint):
    def paid(event: make_dataclass("Paid", [("amount", hint)])): ...

    subscriptions = (Subscription("bank", "Paid", paid),)
    build_message_catalogue(ComponentDefinition((), subscriptions=subscriptions))


@dataclass
class JarDTO:
    id: int
    coins: PositiveInt = 1
    version: int = 0


class Jar(AggregateRoot[JarDTO]):
    @message
    class Filled:
        coins: PositiveInt


@message
class Fill(Command):
    jar_id: int
    coins: Annotated[PositiveInt, Meta(min=1)]


class Jars(CommandHandler[Jar]):
    @handles(Fill)
    def fill(self, command): ...


def test_a_dto_and_an_own_event_may_share_a_type_with_limits():
    columns = (Column(name, BigInteger, primary_key=name == "id") for name in vars(JarDTO(1)))
    mapping = Mapping(JarDTO, Table("jars", MetaData(), *columns))
    build_message_catalogue([Aggregate(name="jar", handler=Jars, mapping=mapping)])


def test_a_float_as_the_limit_of_a_decimal_means_what_is_written():
    field = fields.Decimal(digits=9, places=2, min=0.1, max=0.3)
    assert [field.deserialize(text) for text in ("0.10", "0.30")] == [
        Decimal("0.1"),
        Decimal("0.3"),
    ]
