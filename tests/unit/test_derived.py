"""An aggregate of which nothing is written twice: what follows from its classes."""

from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from types import ModuleType
from typing import Annotated, ClassVar, NewType
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Column, ForeignKey, Integer, MetaData, Table, Text, Uuid
from sqlalchemy.orm import registry

from domain import Change, CommandHandler, handles
from domain.messages import Command
from domain.meta import Meta
from persistence.columns import ExactDecimal, Timestamp, ValueObject, metadata
from persistence.engine.errors import MappingError
from persistence.mapping import Mapping
from persistence.table_derivation import table
from schemas import CommandSchema, EventSchema, fields
from schemas.codec import MessageCodec
from schemas.contract import build_message_contract
from schemas.errors import CatalogueError
from tests.sample.thing_schemas import SCHEMAS
from tests.sample.things import THING
from tests.support.component import settings
from worker import Aggregate
from worker.composition import build_message_catalogue, compose
from worker.runtime.exceptions import SettingsError
from worker.testing import MemoryRepository

BasketID = NewType("BasketID", UUID)
Money = Annotated[Decimal, Meta(digits=9, places=2, min=0)]


class Status(Enum):
    OPEN = "open"
    PAID = "paid"


@dataclass(frozen=True)
class Line:
    product: Annotated[str, Meta(min_length=1, max_length=80)]
    price: Money
    number: int = 1


@dataclass(frozen=True, kw_only=True)
class Fill(Command):
    """Put lines into it."""

    basket_id: BasketID = field(default_factory=lambda: BasketID(uuid4()))
    lines: Annotated[tuple[Line, ...], Meta(max_items=2)]
    status: Status = Status.OPEN
    note: Annotated[str | None, Meta(description="For the customer.")] = None
    sizes: dict[str, int] = field(default_factory=dict)
    due: date | None = None


@dataclass(eq=False)
class BasketDTO:
    id: BasketID
    total: Money
    lines: tuple[Line, ...]
    status: Status = Status.OPEN
    note: str | None = None
    number: int = 0
    is_open: bool = True
    since: datetime = datetime(2026, 1, 1, tzinfo=UTC)
    due: date | None = None
    version: int = 0


class Basket:
    @dataclass(frozen=True, kw_only=True)
    class Filled:
        """It has these lines now."""

        total: Money
        lines: tuple[Line, ...]

    def __init__(self, dto: BasketDTO) -> None:
        self.dto = dto

    @property
    def id(self) -> BasketID:
        return self.dto.id


class Handler(CommandHandler[Basket]):
    @handles(Fill)
    def fill(self, command: Fill) -> Change:
        total = sum((line.price * line.number for line in command.lines), Decimal(0))
        basket = Basket(BasketDTO(command.basket_id, total, command.lines, note=command.note))
        return self.saved(basket, Basket.Filled(total=total, lines=command.lines))


@pytest.fixture
def basket():
    yield Aggregate(name="basket", handler=Handler)
    metadata.remove(metadata.tables["baskets"])


def test_what_follows_is_what_the_longer_form_says():
    short = Aggregate(name="thing", handler=THING.handler)
    long = replace(THING, schemas=SCHEMAS, snapshot=False)
    assert build_message_contract(build_message_catalogue([short])) == build_message_contract(
        build_message_catalogue([long])
    )
    ours, longer = (
        [(c.name, repr(c.type), c.nullable, c.primary_key) for c in aggregate.mapping.table.c]
        for aggregate in (short, THING)
    )
    assert ours == longer
    metadata.remove(short.mapping.table)


def test_the_entry_has_all_parts(basket):
    assert (basket.aggregate, basket.keys, basket.mapping.dto) == (
        Basket,
        ("basket_id",),
        BasketDTO,
    )
    assert [schema.type for schema in basket.schemas] == ["basket.Fill", "basket.Filled"]


def test_the_columns_are_in_the_order_of_the_dto_and_keep_its_types(basket):
    columns = basket.mapping.table.c
    assert columns.keys() == [*BasketDTO.__dataclass_fields__]
    assert [column.name for column in columns if column.nullable] == ["note", "due"]
    assert columns.id.primary_key
    kinds = {name: type(columns[name].type) for name in ("total", "lines", "since")}
    assert kinds == {"total": ExactDecimal, "lines": ValueObject, "since": Timestamp}
    assert repr(columns.total.type) == "ExactDecimal(9, 2)"


def test_a_command_goes_from_the_wire_to_the_readers(basket, sqlite):
    basket.mapping.table.create(sqlite.engine)
    made = compose(settings(str(sqlite.url)), [basket])
    content = {
        "command_id": str(uuid4()),
        "lines": [{"product": "tea", "price": "1.50", "number": 2}],
        "note": None,
        "due": "2026-12-24",
    }
    command = made.codec.decode("basket.Fill", content)
    assert command.lines == (Line("tea", Decimal("1.50"), 2),)
    with made.database, made.open_batch() as batch:
        (event,) = made.handlers(batch).handle(command)
        batch.commit()
    assert (event.basket_id, event.total) == (command.basket_id, Decimal("3.00"))
    type_, version, body = made.codec.encode(event)
    assert (type_, version) == ("basket.Filled", 1)
    assert body.endswith(
        f'"basket_id":"{command.basket_id}","total":"3.00",'
        '"lines":[{"product":"tea","price":"1.50","number":2}]}'
    )
    view = made.queries("basket", sqlite).get(command.basket_id)
    assert (view.total, view.lines, view.status) == (Decimal(3), command.lines, Status.OPEN)


def test_limits_and_descriptions_are_those_of_the_annotations(basket):
    described = basket.schemas[0]().fields
    assert [name for name, f in described.items() if f.required] == ["command_id", "lines"]
    assert described["note"].metadata == {"description": "For the customer."}
    assert described["lines"].json_schema()["maxItems"] == 2
    inner = described["lines"].inner.schema.fields
    assert inner["product"].json_schema()["maxLength"] == 80
    assert inner["price"].json_schema()["x-minimum"] == "0"


def test_a_schema_needs_to_name_only_what_is_special(basket):
    class Special(CommandSchema):
        message = Fill

        note = fields.Text(data_key="remark")

    special = replace(basket, schemas=(Special,))
    command = MessageCodec(build_message_catalogue([special])).decode(
        "basket.Fill", {"command_id": str(uuid4()), "lines": [], "remark": "x"}
    )
    assert command.note == "x"


def test_an_older_version_is_all_that_is_written_of_versions(basket):
    class Fill1(CommandSchema):
        message = Fill

        basket_id = fields.Uuid()
        tea = fields.Integer(required=True)

        @staticmethod
        def upcast(content):
            line = {"product": "tea", "price": "1.00", "number": content["tea"]}
            return {"basket_id": content["basket_id"], "lines": [line]}

    class Filled1(EventSchema):
        message = Basket.Filled

        sum = fields.Decimal(digits=9, places=2, attribute="total")

    class Filled2(EventSchema):
        version = 2
        message = Basket.Filled

    codec = MessageCodec(
        build_message_catalogue([replace(basket, schemas=(Fill1, Filled1, Filled2))])
    )
    basket_id = str(uuid4())
    old = codec.decode(
        "basket.Fill", {"command_id": str(uuid4()), "basket_id": basket_id, "tea": 2}
    )
    assert old.lines == (Line("tea", Decimal(1), 2),)
    (event,) = Handler(MemoryRepository(Basket, "basket")).handle(old)
    first, second = codec.encode_versions(event)
    assert (first[:2], second[:2]) == (("basket.Filled", 1), ("basket.Filled", 2))
    assert ('"sum":"2.00"' in first[2], '"total":"2.00"' in second[2]) == (True, True)


def test_a_table_needs_to_have_only_what_is_special():
    written = Table("baskets", MetaData(), Column("note", Text, index=True))
    special = Aggregate(name="basket", handler=Handler, mapping=Mapping(BasketDTO, written))
    assert special.mapping.table is written
    assert {*written.c.keys()} == {*BasketDTO.__dataclass_fields__}


def test_equal_values_are_equal_text_in_the_table(basket):
    written = [
        basket.mapping.table.c.lines.type.process_bind_param((Line("tea", Decimal(price)),), None)
        for price in ("2", "2.00", "2.0")
    ]
    assert len({*written}) == 1
    assert '"price":"2.00"' in written[0]


def test_an_event_that_is_no_dataclass_is_refused(basket):
    class Odd(Basket):
        class Event: ...

        class Emptied(Event): ...

    with pytest.raises(CatalogueError, match=r"Odd\.Emptied needs `@message`"):
        build_message_catalogue([replace(basket, aggregate=Odd)])


def test_the_renamed_field_of_an_event_is_always_there(basket):
    class Special(EventSchema):
        message = Basket.Filled

        total = fields.Decimal(digits=9, places=2, data_key="sum")

    (_, event) = replace(basket, schemas=(Special,)).schemas[::-1]
    assert {name for name, field in event().fields.items() if not field.required} == set()


def test_what_a_team_has_in_its_classes_besides_is_left_alone():
    class Crate(Basket):
        limits: ClassVar[dict[str, int]] = {}  # a class with annotations has a dict of them

    class Refill(Fill):  # another command, with the fields of the first
        label: ClassVar[str] = "again"

    class Filler(Handler, CommandHandler[Crate]):
        def aggregate(self) -> str:
            return "a method of its own"

        def key(self) -> str:
            return "another one"

        @handles(Refill)
        def refill(self, command: Refill) -> Change:
            raise NotImplementedError

    module = ModuleType(__name__)
    module.Fill, module.Refill = Fill, Refill
    written = Table("baskets", MetaData())
    crate = Aggregate(
        name="basket",
        commands=module,
        handler=Filler,
        aggregate=Crate,
        mapping=Mapping(BasketDTO, written),
        keys=("basket_id",),
    )
    build_message_catalogue([crate])
    filler = Filler(MemoryRepository(Crate, "basket"))
    assert (filler.aggregate(), filler.key()) == ("a method of its own", "another one")


def test_a_class_that_is_mapped_already_gets_no_columns():
    @dataclass(eq=False)
    class Vehicle:
        id: UUID
        wheels: int
        version: int = 0

    @dataclass(eq=False)
    class Car(Vehicle):
        doors: int = 4

    tables = MetaData()
    vehicles = Table(
        "vehicles",
        tables,
        *(Column("id", Uuid, primary_key=True), Column("wheels", Integer)),
        *(Column("version", Integer), Column("kind", Text)),
    )
    cars = Table(
        "cars",
        tables,
        Column("id", Uuid, ForeignKey("vehicles.id"), primary_key=True),
        Column("doors", Integer),
    )
    mapped = registry(metadata=tables)
    options = {"polymorphic_on": vehicles.c.kind, "polymorphic_identity": "vehicle"}
    mapped.map_imperatively(Vehicle, vehicles, **options)
    mapped.map_imperatively(Car, cars, inherits=Vehicle, polymorphic_identity="car")
    Mapping(Car, cars)
    assert cars.c.keys() == ["id", "doors"]


def test_a_handler_that_does_not_say_whose_commands_it_handles_is_refused():
    class Nobodys(CommandHandler):
        @handles(Fill)
        def fill(self, command: Fill) -> Change:
            raise NotImplementedError

    with pytest.raises(SettingsError, match=r"Add it in brackets"):
        Aggregate(name="basket", handler=Nobodys)


def test_a_table_of_somebody_else_is_not_used():
    with pytest.raises(MappingError, match=r"^there is a table outbox already: "):
        table("outbox")


def test_a_type_without_form_is_refused_with_what_to_write(basket):
    @dataclass(frozen=True, kw_only=True)
    class Weigh(Command):
        basket_id: UUID
        weight: Decimal

    class Weighing(Handler):
        @handles(Weigh)
        def weigh(self, command: Weigh) -> Change:
            raise NotImplementedError

    module = ModuleType(__name__)
    module.Weigh = Weigh
    with pytest.raises(CatalogueError, match=r"Weigh\.weight .*: say `Annotated\[Decimal, Meta"):
        replace(basket, handler=Weighing, commands=module, schemas=())
