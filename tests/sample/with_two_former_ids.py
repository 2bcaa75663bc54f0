"""Things whose `UpdateValue` had two fields with ids in version 1, and neither was `thing_id`."""

from dataclasses import replace

from schemas import CommandSchema, fields
from tests.sample import thing, thing_schemas
from tests.sample.things import THING


class FirstUpdate(CommandSchema):
    type = "thing.UpdateValue"
    version = 1
    message = thing.UpdateValue

    copied_from = fields.Uuid(required=True)
    target = fields.Uuid(required=True)
    value = fields.Text(required=True)

    @staticmethod
    def upcast(content: dict) -> dict:
        return {"thing_id": content["target"], "value": content["value"]}


class SecondUpdate(CommandSchema):
    type = "thing.UpdateValue"
    version = 2
    message = thing.UpdateValue

    thing_id = fields.Uuid(required=True)
    value = fields.Text(required=True)


_UNCHANGED = (thing_schemas.Create, thing_schemas.Created, thing_schemas.Updated)
AGGREGATES = (replace(THING, schemas=(*_UNCHANGED, FirstUpdate, SecondUpdate)),)
