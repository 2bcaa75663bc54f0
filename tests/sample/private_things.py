"""Things after a switch to `publish=False`: `AGGREGATES=tests.sample.private_things`."""

from dataclasses import replace

from tests.sample import thing_schemas
from tests.sample.things import THING

AGGREGATES = (replace(THING, schemas=thing_schemas.SCHEMAS, snapshot=False, publish=False),)
