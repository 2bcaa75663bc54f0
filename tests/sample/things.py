"""The aggregate that most tests use: `AGGREGATES=tests.sample.things`."""

from sqlalchemy import Engine

from tests.sample import thing, thing_schemas, thing_table
from worker import Aggregate

THING = Aggregate(
    name="thing",
    commands=thing,
    schemas=thing_schemas.SCHEMAS,
    handler=thing.CommandHandler,
    aggregate=thing.Thing,
    mapping=thing_table.MAPPING,
    view=thing.ThingView,
    keys=("thing_id",),
    snapshot=True,
)

AGGREGATES = (THING,)


def make_table(engine: Engine) -> None:
    """Make the table of things, which no migration makes."""
    thing_table.metadata.create_all(engine)
