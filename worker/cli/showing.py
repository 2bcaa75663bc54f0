"""What is known of aggregates, commands and people: shown, moved to another time, forgotten."""

from worker.cli.watch import show_event as show_event  # noqa  TEMPORARY
