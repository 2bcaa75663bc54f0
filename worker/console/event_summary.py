"""Summarises the body of an event as text, for lists that show one event on each line."""

from collections.abc import Mapping

from worker.runtime.showing import json_text

# Every event has these fields, so a summary leaves them out.
COMMON_EVENT_FIELDS = ("event_id", "command_id", "timestamp")


def summarise_event_body(body: object, headers: Mapping[str, object]) -> list[tuple[str, str]]:
    """Return the name and the text of each field that is specific to an event.

    The values are text because JavaScript would round an integer above 2**53. A body that is not
    a JSON object becomes one field without a name, and a missing body none.
    """
    if body is None:
        return []
    if not isinstance(body, dict):
        return [("", json_text(body))]
    fields = []
    for name, value in body.items():
        text = value if isinstance(value, str) else json_text(value)
        if name not in COMMON_EVENT_FIELDS and not _repeats_aggregate_id(name, value, headers):
            fields.append((name, text))
    return fields


def _repeats_aggregate_id(name: str, value: object, headers: Mapping[str, object]) -> bool:
    """Tell whether a field is the aggregate's own id. Order 7 may also have a quantity of 7."""
    if str(value) != headers.get("aggregate-id"):
        return False
    return isinstance(value, str) or name in ("id", f"{headers.get('aggregate-type')}_id")
