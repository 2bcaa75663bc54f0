"""Part of `worker.testing.fixtures`."""

import json
from dataclasses import replace
from importlib import import_module
from typing import Any, NamedTuple
from uuid import uuid4

from persistence.engine.database import Database
from persistence.messages.outbox import StoredCommand
from persistence.tables import outbox
from worker.composition import compose
from worker.consumer.batch import BatchProcessor
from worker.operations.letters import read_stored
from worker.testing.backends import settings


class Published(NamedTuple):
    """An event as its subscribers get it."""

    type: str
    body: dict[str, Any]
    headers: dict[str, Any]


class Wire:
    """Takes a command its whole way, from the message to the events, within this process."""

    def __init__(self, database: Database, aggregates: str) -> None:
        """`aggregates`: the module that lists them."""
        url = database.url.render_as_string(hide_password=False)
        on_database = replace(settings(), database_url=url, read_database_url=url)
        self.component = compose(on_database, import_module(aggregates).AGGREGATES)
        self.component.database.dispose()
        self.component.database = database  # the fixture disposes of it

    def send(self, type: str, *, version: int = 1, **fields: Any) -> list[Published]:
        """Send one command, and return the events that came of it; UUIDs may be given as such."""
        body = json.loads(json.dumps({"command_id": uuid4(), **fields}, default=str))
        return self._heard(type, body, {"schema-version": version})

    def _heard(self, type: str, body: dict[str, Any], headers: dict[str, Any]) -> list[Published]:
        command = StoredCommand(json.dumps(body).encode(), {"type": type, "headers": headers})
        database, in_order = self.component.database, outbox.select().order_by(outbox.c.id)
        before = len(database.read(in_order))
        BatchProcessor(self.component).apply([read_stored(self.component, command)])
        rows = database.read(in_order)[before:]
        return [Published(row.type, json.loads(row.body), row.headers) for row in rows]
