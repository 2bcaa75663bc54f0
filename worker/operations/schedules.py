"""Describe the next run of each schedule."""

from typing import Any

from persistence.engine.database import Database
from persistence.inbox.reader import CommandReader
from persistence.waiting.reader import WaitingCommands
from worker.component import Component
from worker.definition.schedule import next_runs

RUN_STATE_NOT_STORED = "not stored"


def describe_next_runs(component: Component, database: Database) -> list[dict[str, Any]]:
    """Return each schedule with its next planned time and the state of that run, soonest first.

    The state is that of the run's command, or `not stored` until a consumer has planned it.
    """
    component_name = component.settings.component_name
    commands = CommandReader(database, component_name)
    waiting_commands = WaitingCommands(database, component_name)
    items: list[dict[str, Any]] = []
    for schedule, run in next_runs(component.definition.schedules, database.now()):
        status = commands.find(run.command_id)
        row = waiting_commands.find(run.command_id)
        items.append(
            {
                "id": run.command_id,
                "schedule": schedule.name,
                "cron": schedule.cron,
                "zone": str(schedule.zone),
                "planned_at": run.planned_at,
                "state": status.state if status else RUN_STATE_NOT_STORED,
                "due_at": row.due_at if row else None,
            }
        )
    return sorted(items, key=lambda item: item["planned_at"])
