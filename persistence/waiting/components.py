"""Finds out which components have waiting commands."""

from persistence.engine.component_names import ComponentNames
from persistence.tables import retries

WAITING_NAMES = ComponentNames(
    retries, ["component text", "due_at timestamp with time zone", "body bytea"]
)
