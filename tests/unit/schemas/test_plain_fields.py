"""Reading a follow-up back without parsing its plain fields gives what decoding it gives."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta, timezone
from uuid import UUID, uuid4

import pytest
from marshmallow import validate

from domain import Command
from schemas import CommandSchema, fields
from schemas.catalogue import SchemaCatalogue
from schemas.codec import MessageCodec
from schemas.errors import Undecodable
from schemas.fields import Integer
from schemas.json_body import parse_json_body


@dataclass(frozen=True, kw_only=True)
class Put(Command):
    value: object


@dataclass(frozen=True, kw_only=True)
class Double(Put):
    def __post_init__(self):
        object.__setattr__(self, "value", 2 * self.value)


class Shouting(fields.Text):
    def from_wire(self, value):
        return value.upper()


def result_of(read):
    """Return a text that also shows the types of values."""
    try:
        return repr(read())
    except Undecodable as fault:
        return fault.reason


@pytest.mark.parametrize(
    ("field", "command"),
    [
        (fields.Uuid(), Put(value=UUID(int=7))),
        (fields.Uuid(), Put(value=str(UUID(int=7)))),
        (fields.Text(), Put(value="ž")),
        (fields.Text(), Put(value=UUID(int=7))),
        (fields.Text(), Put(value="a\0b")),
        (fields.Text(), Put(value=None)),
        (fields.Text(max_length=2), Put(value="long")),
        (fields.Text(validate=validate.Equal("yes")), Put(value="no")),
        (Shouting(), Put(value="quiet")),
        (fields.Boolean(), Put(value=True)),
        (fields.Integer(), Put(value=-(2**63))),
        (fields.Integer(max=2**80), Put(value=2**70 + 1)),
        (fields.Integer(), Double(value=3)),
        (fields.Timestamp(), Put(value=datetime.min.replace(tzinfo=UTC))),
        (fields.Timestamp(), Put(value=datetime(2030, 1, 1, tzinfo=timezone(timedelta(0, 7))))),
    ],
)
def test_it_is_the_same_as_decoding(field, command):
    field.required = True
    members = {"message": type(command), "type": "thing.Put", "value": field}
    codec = MessageCodec(SchemaCatalogue([type("PutSchema", (CommandSchema,), members)]))
    command_id = uuid4()
    message_type, version, text = codec.encode_with_id(command, command_id)
    content = parse_json_body(text.encode())

    decoded = result_of(lambda: (content, codec.decode(message_type, content, version)))
    assert result_of(lambda: codec.read_back(command, command_id, text.encode())) == decoded


@pytest.mark.filterwarnings("ignore::DeprecationWarning")  # of marshmallow 3
def test_a_misspelt_limit_is_refused():
    with pytest.raises(TypeError, match="minimum"):
        Integer(minimum=0)
