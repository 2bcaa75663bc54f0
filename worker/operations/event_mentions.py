"""Decide whether a dead letter names an aggregate, also if it holds a foreign event."""

from persistence.aggregates.reference import AggregateReference
from persistence.stored_messages import StoredCommand
from schemas.errors import Undecodable
from schemas.json_body import parse_json_body
from worker.component import Component
from worker.operations.aggregate_lookup import belongs_to
from worker.operations.foreign_events import stored_foreign_event
from worker.operations.task_mentions import has_id_among, is_task_naming, named_values


def is_about_aggregate(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether a message belongs to an aggregate, or is a task or an event that names it."""
    return (
        is_task_naming(component, aggregate, stored)
        or is_event_naming(component, aggregate, stored)
        or belongs_to(component, aggregate, stored)
    )


def is_event_naming(
    component: Component, aggregate: AggregateReference, stored: StoredCommand
) -> bool:
    """Return whether a stored message is a foreign event that has this aggregate's id in a field.

    This also finds events that cannot be translated. `has_id_among` explains which fields count.
    """
    if stored_foreign_event(stored) is None:
        return False
    try:
        values = named_values("", parse_json_body(stored.body))
    except Undecodable:  # A body that is no JSON has no fields.
        return False
    return has_id_among(component, aggregate, values)
