"""Tells whether a component has any waiting command."""

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.tables import retries


def has_waiting_commands(database: Database, component_name: str) -> bool:
    query = sa.select(retries.c.id).where(retries.c.component == component_name).limit(1)
    return bool(database.read_by_index(query))
