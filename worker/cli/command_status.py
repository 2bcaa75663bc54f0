"""`command`."""

from persistence.config.project import program
from worker.cli import common
from worker.cli.actor import record_look
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import prepare, reading
from worker.composition import compose
from worker.operations import history, sending

OF_COMMANDS = "id", "state", "at", "attempt"
FACTS = (
    *(*OF_COMMANDS, "outcome", "code", "reason", "error", "due_at", "command_type", "type"),
    *("aggregate-type", "aggregate_id", "aggregate-version"),
)


def command(sought: str) -> None:
    component = compose(prepare())
    with reading(component.settings) as (database, _):
        known = history.what_became(component, database, sought)
    if shown_ids := [one["id"] for one in (known, *known["commands"]) if one["at"]]:
        record_look(commands=shown_ids)
    outcome = known["outcome"] or {"type": None, "headers": {}, "body": {}}
    parts = {**outcome["body"], **outcome["headers"], **known, **(known["waiting"] or {})}
    parts["outcome"] = outcome["type"]
    names = ("id",) if known["commands"] else FACTS  # then it is no command, and has no state
    common.show_one(known, {name: parts[name] for name in names if parts.get(name) is not None})
    if not is_for_people():
        return
    for title, columns in (("dead_letters", sending.OF_LETTERS), ("commands", OF_COMMANDS)):
        if known[title]:
            common.console.print(f"\n{title.replace('_', ' ').capitalize()}", style="bold")
            show_list(known[title], columns, "")
    if known["dead_letters"]:
        common.console.print(f"Details: {program()} dead show ID", style="dim")
    if not (known["at"] or known["commands"] or known["dead_letters"]):
        common.console.print(f"\n{history.why_unknown(component.settings)}", highlight=False)
