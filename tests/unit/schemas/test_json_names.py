"""`Meta(name=...)` gives a field another name in messages, and nowhere else."""

import json
from dataclasses import dataclass, make_dataclass, replace
from typing import Annotated, Any
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa

from domain import Command, Meta
from domain.introspection import DefinitionError
from persistence.tables import outbox
from schemas import CommandSchema, fields
from schemas.catalogue import SchemaCatalogue, derive_missing_schemas_and_fields
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from tests.sample.renamed_fields import BASKET, BasketHandler, Fill, Item
from tests.support.component import settings
from tests.support.messages import MAX_BYTES, message
from tests.support.records import Records, record_aggregate
from worker.composition import compose
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.tooling.contract.document import build_asyncapi_document

COMPONENT = compose(settings(), [BASKET])
COMMAND_ID = str(uuid4())
BASKET_ID = str(uuid4())
FILL = {"command_id": COMMAND_ID, "BasketId": BASKET_ID, "Items": [{"Units": 2}]}
STANDARD_FIELDS = {"event_id", "command_id", "timestamp"}


def codec_for(command: type[Command], *schemas: type[CommandSchema]) -> MessageCodec:
    derived = derive_missing_schemas_and_fields(schemas, {command: "Do"}, {})
    return MessageCodec(SchemaCatalogue(derived))


def command_with(**annotations: Any) -> Any:
    options: Any = {"frozen": True, "kw_only": True}
    return make_dataclass("Do", annotations.items(), bases=(Command,), **options)


def test_messages_have_the_new_names_and_the_table_keeps_those_of_python(database):
    component = Records(database, BASKET).component
    decoder = CommandDecoder(component.codec, MAX_BYTES)

    Processor(component).apply([decoder.decode(message("basket.Fill", FILL))])

    (published,) = database.read(outbox.select())
    event = json.loads(published.body)
    assert event.keys() - STANDARD_FIELDS == {"BasketId", "Items"}
    assert (event["BasketId"], event["Items"]) == (BASKET_ID, [{"Units": 2}])
    assert published.headers["aggregate-id"] == BASKET_ID
    (stored,) = database.read(sa.text("SELECT items FROM renamed_baskets"))
    assert json.loads(stored[0]) == [{"unit_count": 2}]


def test_a_command_is_written_as_it_is_read_and_null_counts_as_absent():
    command = COMPONENT.codec.decode("basket.Fill", FILL | {"Note": None})
    _, _, body = COMPONENT.codec.encode(command)
    assert json.loads(body).items() >= (FILL | {"Note": ""}).items()
    assert COMPONENT.codec.decode("basket.Fill", json.loads(body)) == command


def test_errors_name_the_fields_as_the_sender_knows_them():
    content = {"command_id": COMMAND_ID, "basket_id": BASKET_ID, "Items": [{"Units": "2"}]}
    with pytest.raises(Undecodable) as raised:
        COMPONENT.codec.decode("basket.Fill", content)
    assert raised.value.errors.keys() == {"BasketId", "basket_id", "Items.0.Units"}


def test_a_snapshot_has_the_names_of_the_dto():
    values = {"id": UUID(BASKET_ID), "items": (Item(2),), "version": 1}
    _, _, body = COMPONENT.codec.encode(BASKET.snapshot_class(command_id=uuid4(), **values))
    assert json.loads(body).keys() - STANDARD_FIELDS == {"BasketId", "Items", "version"}


@pytest.mark.parametrize("type", ["basket.Fill", "basket.Filled", "basket.Snapshot"])
def test_the_catalogue_has_the_new_names(type):
    described = build_asyncapi_document(COMPONENT, "1")["components"]["messages"][type]
    properties = described["payload"]["properties"]
    assert {"BasketId", "Items"} <= set(described["payload"]["required"])
    assert properties["Items"]["items"]["properties"].keys() == {"Units"}
    assert "BasketId" in described["examples"][0]["payload"]


def test_events_keep_the_key_of_python_if_the_commands_disagree():
    (filled,) = BasketHandler.events
    names = {Fill: "Fill", command_with(basket_id=UUID): "Do", filled: "Filled"}
    catalogue = SchemaCatalogue(derive_missing_schemas_and_fields((), names, {}))
    assert catalogue.by_class[filled].wire_name("basket_id") == "basket_id"


def test_an_upcaster_returns_the_new_names():
    class Fill1(CommandSchema):
        message = Fill

        basket_id = fields.Uuid(required=True)

        @staticmethod
        def upcast(content: dict[str, Any]) -> dict[str, Any]:
            return {"BasketId": content["basket_id"], "Items": [{"Units": 1}]}

    command = codec_for(Fill, Fill1).decode(
        "Do", {"command_id": COMMAND_ID, "basket_id": BASKET_ID}
    )
    assert command == replace(command, basket_id=UUID(BASKET_ID), items=(Item(1),))


def test_an_upcaster_keeps_a_command_id_that_the_new_version_renames():
    @dataclass(frozen=True, kw_only=True)
    class Do(Command):
        command_id: Annotated[UUID, Meta(name="RequestId")]

    class Do1(CommandSchema):
        message = Do
        upcast = staticmethod(lambda _: {})

    assert codec_for(Do, Do1).decode("Do", {"command_id": COMMAND_ID}).command_id == UUID(
        COMMAND_ID
    )


def test_a_declared_field_gets_the_name_unless_it_has_a_data_key():
    class FillSchema(CommandSchema):
        message = Fill

        basket_id = fields.Uuid()
        note = fields.Text(data_key="remark")

    assert codec_for(Fill, FillSchema).decode("Do", FILL | {"remark": "x"}).note == "x"


def test_two_fields_may_swap_their_names():
    swapped = command_with(a=Annotated[int, Meta(name="b")], b=Annotated[int, Meta(name="a")])
    command = codec_for(swapped).decode("Do", {"command_id": COMMAND_ID, "a": 1, "b": 2})
    assert (command.a, command.b) == (2, 1)


def test_the_name_in_the_type_of_items_has_no_effect():
    many = command_with(ids=tuple[Annotated[int, Meta(name="Id")], ...])
    assert codec_for(many).decode("Do", {"command_id": COMMAND_ID, "ids": [1]}).ids == (1,)


@pytest.mark.parametrize("other", [int, Annotated[int, Meta(name="b")]])
def test_the_start_refuses_two_fields_with_one_name(other):
    with pytest.raises(DefinitionError, match=r"a and b of .*Put are both named 'b'"):
        record_aggregate({"a": Annotated[int, Meta(name="b")], "b": other})


def test_the_start_refuses_two_parts_with_one_name():
    named = Annotated[int, Meta(name="N")]
    part = make_dataclass("Part", [("a", named), ("b", named)], frozen=True)
    with pytest.raises(DefinitionError, match=r"a and b of .*Part are both named 'N'"):
        record_aggregate({"part": part})


@pytest.mark.parametrize("name", sorted(STANDARD_FIELDS))
def test_the_start_refuses_the_name_of_a_standard_field(name):
    with pytest.raises(DefinitionError, match=r"Put\.a has .* belongs to the message itself"):
        record_aggregate({"a": Annotated[int, Meta(name=name)]})


@pytest.mark.parametrize("name", ["", 7, "a\0"])
def test_the_start_refuses_a_name_that_is_not_printable_text(name):
    with pytest.raises(DefinitionError, match=r"Put\.a has .* printable characters"):
        record_aggregate({"a": Annotated[int, Meta(name=name)]})
