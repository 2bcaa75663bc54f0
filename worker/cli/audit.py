"""`audit list` and `audit export`: prints the audit log."""

from dataclasses import asdict
from datetime import datetime, timedelta

import click

from persistence.operations.audit import AuditEntries
from worker.cli import common
from worker.cli.resources import open_read_only_database
from worker.runtime.showing import json_text
from worker.runtime.time_options import time_before

_LIST_COLUMNS = ("id", "at", "actor", "os_user", "action", "parameters")


def list_audit_entries(
    by: str | None,
    action: str | None,
    since: timedelta | datetime | None,
    before: int | None,
    limit: int,
) -> None:
    """Print one page of the audit entries that match the filters, newest first."""
    with open_read_only_database() as (database, component_name):
        start = time_before(database.now(), since) if since else None
        audit_log = AuditEntries(database, component_name, by=by, action=action, since=start)
        entries = audit_log.newest(limit, before)
    items = [asdict(entry) for entry in entries]
    common.print_list(items, _LIST_COLUMNS, "No audit entries.")


def export_audit_entries() -> None:
    """Print all audit entries as JSON lines, oldest first."""
    with open_read_only_database() as (database, component_name):
        for entry in AuditEntries(database, component_name).all():
            click.echo(json_text(asdict(entry)))
