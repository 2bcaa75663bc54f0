"""Tests a command from its JSON message to its published events, without a broker."""

import json
from dataclasses import replace
from importlib import import_module
from typing import Any, NamedTuple
from uuid import uuid4

from persistence.engine.database import Database
from persistence.messages.models import StoredCommand
from persistence.tables import outbox
from worker.composition import compose
from worker.consumer.batch import BatchProcessor
from worker.operations.decoding import decode_stored_command
from worker.testing.backends import read_test_settings


class Published(NamedTuple):
    """An event in the form in which subscribers receive it.

    Attributes:
        type: The type of the message, such as `account.Deposited`.
        body: The parsed JSON body.
        headers: The AMQP headers, such as `aggregate-version`.
    """

    type: str
    body: dict[str, Any]
    headers: dict[str, Any]


class Wire:
    """Handles JSON commands as a consumer does, but in the test's process and without a broker.

    The fixture `wire` provides it, on SQLite and on PostgreSQL.

    Args:
        database: A migrated database. The caller closes it.
        aggregates: The name of the module that defines `AGGREGATES`.

    Attributes:
        component: The component that handles the commands.

    Example:
        ```python
        def test_an_account_is_created(wire: Wire) -> None:
            (created,) = wire.send("account.Create", account_id=uuid4())
            assert created.type == "account.Created"
        ```
    """

    def __init__(self, database: Database, aggregates: str) -> None:
        url = database.url.render_as_string(hide_password=False)
        settings = replace(read_test_settings(), database_url=url, read_database_url=url)
        self.component = compose(settings, import_module(aggregates).AGGREGATES)
        self.component.database.dispose()
        self.component.database = database

    def send(self, type: str, *, version: int = 1, **fields: Any) -> list[Published]:
        """Handle one command, and return the events that it publishes.

        Args:
            type: The type of the message, such as `account.Deposit`.
            version: The value of the header `schema-version`.
            **fields: The fields of the body. Values that JSON lacks, such as UUIDs, are converted
                by `str`. A `command_id` is generated unless you pass one.

        Returns:
            The events, in order. For a refused command, its `CommandRejected` or `CommandFailed`.
        """
        body_text = json.dumps({"command_id": uuid4(), **fields}, default=str)
        return self._apply_command_and_return_events(
            type, json.loads(body_text), {"schema-version": version}
        )

    def _apply_command_and_return_events(
        self, type: str, body: dict[str, Any], headers: dict[str, Any]
    ) -> list[Published]:
        """Apply the message as a batch of one command, and return the new rows of the outbox."""
        command = StoredCommand(json.dumps(body).encode(), {"type": type, "headers": headers})
        database = self.component.database
        select_outbox = outbox.select().order_by(outbox.c.id)
        count_before = len(database.read(select_outbox))
        BatchProcessor(self.component).apply([decode_stored_command(self.component, command)])
        new_rows = database.read(select_outbox)[count_before:]
        return [Published(row.type, json.loads(row.body), row.headers) for row in new_rows]
