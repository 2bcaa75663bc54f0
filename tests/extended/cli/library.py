"""A component with integer ids, text ids and deadlines, on which the command line is run."""

import json
from datetime import UTC, datetime, timedelta
from io import StringIO
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest
from rich.console import Console

from persistence.engine.database import Database
from persistence.waiting.due_commands import DueCommands
from tests.sample import with_rejected_deadline
from tests.support.command_line import worker
from tests.support.component import settings
from tests.support.messages import message
from worker.cli import printing
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, DecodedMessage, undecoded_row
from worker.processing.processor import Processor

NEXT_YEAR = {"deliver-at": (datetime.now(UTC) + timedelta(days=365)).isoformat()}


class Library:
    """Applies commands as a consumer does, and points the command line at the same database."""

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        url = database.url.render_as_string(hide_password=False)
        with_rejected_deadline.make_table(database.engine)
        self.database = database
        self.component = compose(settings(url), with_rejected_deadline.AGGREGATES)
        self.component.database.dispose()
        self.component.database = database
        self.processor = Processor(self.component)
        self._decoder = CommandDecoder(self.component.codec, 10_000)
        monkeypatch.setenv("DATABASE_URL", url)
        monkeypatch.setenv("AMQP_URL", self.component.settings.amqp_url)
        monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
        monkeypatch.setenv("COMPONENT_NAME", "tests")
        monkeypatch.setenv("AGGREGATES", "tests.sample.with_rejected_deadline")

    def decode(
        self, type: str, headers: dict[str, Any] | None = None, **fields: Any
    ) -> DecodedMessage:
        body = {"command_id": str(uuid4()), **fields}
        return self._decoder.decode(message(type, body, headers=headers))

    def deliver(self, type: str, headers: dict[str, Any] | None = None, **fields: Any) -> str:
        """Process a command from the queue, and return its id."""
        command = self.decode(type, headers, **fields)
        self.processor.apply([command])
        return str(command.command_id)

    def apply_due_commands(self) -> None:
        commands = DueCommands(self.database, "tests")
        rows = [candidate.row for candidate in commands.due_rows(self.database.now(), 100)]
        messages = commands.messages(row.id for row in rows)
        self.processor.apply([undecoded_row(row, messages[row.id]) for row in rows])


def run(*words: str, input: str | None = None) -> str:
    """Run a command that must succeed, and return its output."""
    result = worker(*words, input=input)
    assert result.exit_code == 0, (result.output, result.exception)
    return result.stdout


def as_json(*words: str) -> Any:
    return json.loads(run(*words, "--json"))


def on_terminal(*words: str) -> str:
    """Return what a wide terminal shows of a command."""
    screen = StringIO()
    terminal = Console(file=screen, force_terminal=True, width=200, color_system=None)
    with patch.object(printing, "console", terminal):
        run(*words)
    return screen.getvalue()
