"""Startup checks of the list `SCHEDULES`. Each `Schedule` checks its own attributes."""

from collections.abc import Iterable

from worker.definition.schedule import Schedule
from worker.runtime.exceptions import SettingsError


def check_schedules(entries: Iterable[object]) -> None:
    """Raise `SettingsError` unless each entry is a `Schedule` with a name of its own."""
    names: set[str] = set()
    for entry in entries:
        if not isinstance(entry, Schedule):
            raise SettingsError(
                f"SCHEDULES lists {entry!r}, which is not a `Schedule`. Write"
                " `Schedule(name, cron, function)`."
            )
        if entry.name in names:
            raise SettingsError(
                f"SCHEDULES has two schedules with the name {entry.name!r}. Rename one of them."
            )
        names.add(entry.name)
