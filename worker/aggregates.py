"""The aggregates of this component. Add an entry to `AGGREGATES` for each new aggregate."""

import domain.entity
from worker.component import Aggregate

AGGREGATES = (Aggregate(name="entity", handler=domain.entity.CommandHandler, snapshot=True),)
