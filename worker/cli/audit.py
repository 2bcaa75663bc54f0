"""`audit list` and `audit export`: prints the audit log."""

from dataclasses import asdict
from datetime import datetime, timedelta

import click

from persistence.operations.audit import AuditLogReader
from worker.cli import printing
from worker.cli.resources import open_read_only_database
from worker.runtime.showing import json_text
from worker.runtime.time_options import resolve_past_time

_AUDIT_LIST_COLUMNS = ("id", "at", "actor", "os_user", "action", "parameters")


def list_audit_entries(
    by: str | None,
    action: str | None,
    since: timedelta | datetime | None,
    before: int | None,
    limit: int,
) -> None:
    """Print one page of the audit entries that match the filters, newest first."""
    with open_read_only_database() as (database, component_name):
        start = None if since is None else resolve_past_time(database.now(), since)
        audit_log = AuditLogReader(database, component_name, by=by, action=action, since=start)
        entries = audit_log.newest(limit, before)
    items = [asdict(entry) for entry in entries]
    printing.print_items_as_table_or_json(items, _AUDIT_LIST_COLUMNS, "No audit entries.")


def export_audit_entries() -> None:
    """Print all audit entries as JSON lines, oldest first."""
    with open_read_only_database() as (database, component_name):
        for entry in AuditLogReader(database, component_name).all():
            click.echo(json_text(asdict(entry)))
