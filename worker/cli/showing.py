"""Moved names."""

from worker.cli.watch import show_event as show_event  # noqa  TEMPORARY
