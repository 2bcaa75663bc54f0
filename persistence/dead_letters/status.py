"""The figures of dead letters: their number by kind, the newest one, and their main causes."""

from datetime import datetime, timedelta

import sqlalchemy as sa

from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.selection import (
    DeadLetterSelection,
    dead_letter_not_on_hold_condition,
)
from persistence.engine.database import Database
from persistence.engine.queries import (
    TimeSeries,
    count_parameters,
    select_counted_rows,
    select_filtered_by_component,
)
from persistence.tables import dead_letters

MAX_REPORTED_DEAD_LETTER_CAUSES = 3  # groups of dead letters that the status names
# A dead letter counts as new for this long, as in the alert rule.
DEAD_LETTER_IS_NEW_FOR_SECONDS = 600.0

DEAD_LETTER_SERIES = TimeSeries(dead_letters.c.died_at, dead_letters.c.kind)

_is_not_held = sa.case((dead_letter_not_on_hold_condition(sa.bindparam("component")), 1), else_=0)
_counted = select_counted_rows(
    dead_letters, dead_letters.c.kind, _is_not_held.label("is_not_held")
).subquery()
_SELECT_COUNTS_BY_KIND = (
    sa.select(_counted.c.kind, sa.func.count(), sa.func.sum(_counted.c.is_not_held))
    .group_by(_counted.c.kind)
    .order_by(sa.func.count().desc(), _counted.c.kind)
)


def count_dead_letters(
    database: Database, component_name: str
) -> tuple[dict[str, int], dict[str, int]]:
    """Count all dead letters, and those that are not on hold, by kind: the most frequent first."""
    rows = database.read(_SELECT_COUNTS_BY_KIND, count_parameters(component_name))
    return {kind: count for kind, count, _ in rows}, {kind: count for kind, _, count in rows}


def read_last_died_at(database: Database, component_name: str) -> datetime | None:
    query = select_filtered_by_component(dead_letters, sa.func.max(dead_letters.c.died_at))
    died_at: datetime | None = database.read(query, {"component": component_name})[0][0]
    return died_at


def main_dead_letter_groups(
    groups: DeadLetterGroups, now: datetime
) -> tuple[list[DeadLetterGroup], dict[str, int]]:
    """Return the dead-letter groups to report, and the count of new dead letters by group id."""
    new_since = now - timedelta(seconds=DEAD_LETTER_IS_NEW_FOR_SECONDS)
    growing = groups.largest(
        MAX_REPORTED_DEAD_LETTER_CAUSES, DeadLetterSelection(but_held=True, since=new_since)
    )
    largest = groups.largest(MAX_REPORTED_DEAD_LETTER_CAUSES, DeadLetterSelection(but_held=True))
    largest_by_id = {group.id: group for group in largest}
    # A group in `growing` counts only its new dead letters, so get the whole group.
    candidates = [largest_by_id.pop(group.id, None) or groups.find(group.id) for group in growing]
    candidates += largest_by_id.values()
    causes = [group for group in candidates if group][:MAX_REPORTED_DEAD_LETTER_CAUSES]
    return causes, {group.id: group.count for group in growing}
