"""`dead groups`."""

from dataclasses import asdict
from typing import Any

import click

from persistence.operations.groups import Group, Selection
from worker.cli import common
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import acting
from worker.cli.shared_options import option
from worker.operations import letters
from worker.operations.actions import chosen

COLUMNS_OF_GROUPS = "id", "count", "first_at", "last_at", "letter", "cause", "remarks", "last_day"
FACTS_OF_GROUP = (
    *("id", "count", "kind", "type", "reason", "first_at", "last_at", "last_day", "samples"),
    *("aggregates", "most_hit", "senders", "hold", "owner", "note"),
)
LOOKED_AT = 100  # letters of a group, the newest, for whom it hits
_BARS = "▁▂▃▄▅▆▇█"


def dead_groups(limit: int, **options: Any) -> None:
    with acting(is_audited=False) as actions:
        groups = actions.groups.largest(limit, chosen(actions.component.database, **options))
    items = list(map(_for_people if is_for_people() else asdict, groups))
    show_list(items, COLUMNS_OF_GROUPS, "No dead letters.")


def dead_group(group_id: str, **options: Any) -> None:
    remarks = {name: value for name, value in options.items() if value is not None}
    with acting(is_audited=bool(remarks)) as actions:
        if remarks:
            actions.say_of_group(group_id, remarks)
        if not (group := actions.groups.find(group_id)):
            raise click.ClickException(f"There is no group {group_id}; see `dead groups`.")
        latest = actions.letters.newest(Selection(group=group_id), LOOKED_AT)
        hit = letters.hit_by(actions.component, latest)
    most_hit = {str(aggregate_id): count for _, aggregate_id, count in hit.most_hit}
    details = hit._asdict() | {"most_hit": most_hit, "senders": dict(hit.senders)}
    values = _for_people(group) | details
    facts = {name: common.in_words(values[name]) for name in FACTS_OF_GROUP if values[name]}
    item = asdict(group) | details
    common.show_one([item] if option("as_json") else item, facts)


def _for_people(group: Group) -> dict[str, Any]:
    return {
        **asdict(group),
        "last_day": sparkline([sum(group.trend[n : n + 2]) for n in range(0, len(group.trend), 2)]),
        "letter": group.samples[0],
        "hold": group.hold,
        "cause": f"{'on hold: ' * group.on_hold}{group.reason} ({group.kind} {group.type or '-'})",
        "remarks": "; ".join(filter(None, (group.hold, group.owner, group.note))),
    }


def sparkline(counts: list[int]) -> str:
    """Return a bar for each count; what is not 0 can be seen."""
    most = max(*counts, 1)
    return "".join(" " if not n else _BARS[(n * len(_BARS) - 1) // most] for n in counts)
