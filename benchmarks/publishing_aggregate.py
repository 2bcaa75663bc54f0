"""The aggregate `entity`, with a publication for each update: a module of `AGGREGATES`."""

import os

from domain import Publication
from domain.entity import Entity, EntityHandler, EntityID
from worker import Aggregate

_NAME = os.environ.get("COMPONENT_NAME", "component")
HEALTHY, STUCK = PUBLICATION_EXCHANGES = f"{_NAME}.events", f"{_NAME}.stuck"


def announce(event: Entity.Updated, entity_id: EntityID) -> Publication:
    return Publication(exchange=HEALTHY, body={"entity": str(entity_id), "value": event.value})


AGGREGATES = (Aggregate(name="entity", handler=EntityHandler, snapshot=True),)
REACTIONS = (announce,)
