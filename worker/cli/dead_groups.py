"""`dead groups` and `dead group`: lists, shows and annotates the causes of dead letters."""

from dataclasses import asdict
from typing import Any
from uuid import UUID

import click

from domain.ids import AggregateId
from persistence.dead_letters.grouping import DeadLetterGroup
from persistence.dead_letters.selection import DeadLetterSelection
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.shared_options import is_json_requested, select_dead_letters
from worker.operations import letters

_CAUSE_LIST_COLUMNS = (
    "id",
    "count",
    "first_at",
    "last_at",
    "letter",
    "cause",
    "remarks",
    "last_day",
)
_CAUSE_DETAIL_FIELDS = (
    "id",
    "count",
    "kind",
    "type",
    "reason",
    "first_at",
    "last_at",
    "last_day",
    "samples",
    "aggregates",
    "most_hit",
    "senders",
    "hold",
    "owner",
    "note",
)
_SPARKLINE_BARS = "▁▂▃▄▅▆▇█"


def list_causes(limit: int, **filters: Any) -> None:
    """Print the matching dead letters grouped by their cause of failure, largest group first."""
    with open_operator_actions(is_audited=False) as actions:
        selection = select_dead_letters(actions.component.database, **filters)
        groups = actions.groups.largest(limit, selection)
    to_item = _cause_fields_for_terminal if printing.is_human_output() else asdict
    items = [to_item(group) for group in groups]
    printing.print_items_as_table_or_json(items, _CAUSE_LIST_COLUMNS, "No dead letters.")


def annotate_and_show_cause(group_id: str, **annotations: Any) -> None:
    """Update the note, owner or alert hold of a group of dead letters, and print the group.

    JSON keys:
        aggregates (integer): The number of aggregates that its newest 100 dead letters affect.
        most_hit (object): How many of those each of the three most affected aggregates has. A key
            is a UUID, or a type and an id such as `order 7`.
        senders (object): How many of those each of the five most affected senders has, by name.
    """
    changes = {name: value for name, value in annotations.items() if value is not None}
    with open_operator_actions(is_audited=bool(changes)) as actions:
        if changes:
            actions.annotate_group(group_id, changes)
        group = actions.groups.find(group_id)
        if not group:
            raise click.ClickException(
                f"There is no group {group_id}. Run `dead groups` to list the groups."
            )
        sample = actions.letters.newest(
            DeadLetterSelection(group=group_id), letters.MAX_LETTERS_SAMPLED_PER_CAUSE
        )
        affected = letters.measure_dead_letter_impact(actions.component, sample)

    impact = affected._asdict()
    impact["most_hit"] = {
        _aggregate_label(aggregate_type, aggregate_id): count
        for aggregate_type, aggregate_id, count in affected.most_hit
    }
    impact["senders"] = dict(affected.senders)
    values = _cause_fields_for_terminal(group) | impact
    fields = {
        name: printing.format_table_cell(values[name])
        for name in _CAUSE_DETAIL_FIELDS
        if values[name]
    }
    if affected.most_hit:  # `format_table_cell` would take the underscores out of the ids.
        counts = impact["most_hit"].items()
        fields["most_hit"] = ", ".join(f"{label} {count}" for label, count in counts)
    item = asdict(group) | impact
    # With --json, the output is an array, like that of `dead groups`.
    printing.print_item_as_fields_or_json([item] if is_json_requested() else item, fields)


def _aggregate_label(aggregate_type: str, aggregate_id: AggregateId) -> str:
    """Return a UUID as it is, and any other id with its kind: order 7 is not invoice 7."""
    if isinstance(aggregate_id, UUID):
        return str(aggregate_id)
    return f"{aggregate_type} {aggregate_id}"


def _cause_fields_for_terminal(group: DeadLetterGroup) -> dict[str, Any]:
    """Return a dead-letter group's fields for a terminal, with a sparkline and summary texts."""
    trend = group.trend
    halved_trend = [sum(trend[start : start + 2]) for start in range(0, len(trend), 2)]
    cause = f"{group.reason} ({group.kind} {group.type or '-'})"
    if group.on_hold:
        cause = f"on hold: {cause}"
    remarks = [text for text in (group.hold, group.owner, group.note) if text]
    return {
        **asdict(group),
        "last_day": sparkline(halved_trend),
        "letter": group.samples[0],
        "hold": group.hold,
        "cause": cause,
        "remarks": "; ".join(remarks),
    }


def sparkline(counts: list[int]) -> str:
    """Draw one bar character for each count. Zero is a space; any other count is visible."""
    highest_count = max(*counts, 1)
    characters = []
    for count in counts:
        if count:
            level = (count * len(_SPARKLINE_BARS) - 1) // highest_count
            characters.append(_SPARKLINE_BARS[level])
        else:
            characters.append(" ")
    return "".join(characters)
