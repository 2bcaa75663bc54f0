"""`audit`."""

from dataclasses import asdict
from typing import Any

import click

from persistence.operations.audit import AuditEntries
from worker.cli.common import show_list
from worker.cli.resources import reading
from worker.runtime.showing import json_text, time_before


def audit_list(limit: int, before: int | None, since: Any, **filters: Any) -> None:
    with reading() as (database, name):
        since = since and time_before(database.now(), since)
        entries = AuditEntries(database, name, since=since, **filters).newest(limit, before)
    columns = "id", "at", "actor", "os_user", "action", "parameters"
    show_list(list(map(asdict, entries)), columns, "Nothing.")


def audit_export() -> None:
    with reading() as scope:
        for entry in AuditEntries(*scope).all():
            click.echo(json_text(asdict(entry)))
