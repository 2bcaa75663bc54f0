"""The aggregates of this component. Add an entry to `AGGREGATES` for each new aggregate."""

import domain.entity
from worker import Aggregate

AGGREGATES = (Aggregate(name="entity", handler=domain.entity.EntityHandler, snapshot=True),)
