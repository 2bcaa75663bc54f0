"""The sample component, which runs if `AGGREGATES` names no project."""

import domain.entity
from worker.definition.aggregate import Aggregate

AGGREGATES = (Aggregate(name="entity", handler=domain.entity.EntityHandler, snapshot=True),)
