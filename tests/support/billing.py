"""A component that subscribes to payments, whose release a test can change."""

import sys
from collections.abc import Callable
from itertools import count
from types import ModuleType
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.waiting.due_commands import DueCommands
from tests.sample import with_dotnet_events
from tests.support.component import rows, settings
from tests.support.messages import message
from worker import Component, Subscription
from worker.amqp.foreign_events import as_foreign_event
from worker.composition import compose
from worker.processing.decoding import CommandDecoder, undecoded_row
from worker.processing.processor import Processor
from worker.processing.translation import EventTranslator

_release_numbers = count()


def apply_due(component: Component) -> None:
    """Apply the waiting commands that are due, as a consumer does."""
    commands = DueCommands(component.database, "tests")
    due = [candidate.row for candidate in commands.due_rows(component.database.now(), 100)]
    messages = commands.messages(row.id for row in due)
    if due:
        Processor(component).apply([undecoded_row(row, messages[row.id]) for row in due])


class Billing:
    """Applies events as a consumer does, and points the command line at the same database.

    It begins with the faulty release, which cannot read an event without a `Note`.
    """

    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        with_dotnet_events.make_table(database.engine)
        self.database = database
        self._monkeypatch = monkeypatch
        self._url = database.url.render_as_string(hide_password=False)
        monkeypatch.setenv("DATABASE_URL", self._url)
        monkeypatch.setenv("AMQP_URL", settings(self._url).amqp_url)
        monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
        monkeypatch.setenv("COMPONENT_NAME", "tests")
        self.release(with_dotnet_events.paid_with_note)

    def release(
        self,
        function: Callable[[Any], Any] = with_dotnet_events.paid,
        *,
        exchange: str = "billing",
        name: str = "OrderPaid",
        task_handlers: tuple[type, ...] = (),
        **options: Any,
    ) -> None:
        """Change the subscription, by default to the corrected one."""
        options = {"id": lambda event: event.Id} | options
        module = ModuleType(f"billing_release_{next(_release_numbers)}")
        vars(module).update(
            AGGREGATES=with_dotnet_events.AGGREGATES,
            SUBSCRIPTIONS=(Subscription(exchange, name, function, **options),),
            TASK_HANDLERS=task_handlers,
        )
        self._monkeypatch.setitem(sys.modules, module.__name__, module)
        self._monkeypatch.setenv("AGGREGATES", module.__name__)
        self.component = compose(settings(self._url))
        self.component.database.dispose()
        self.component.database = self.database

    def publish(
        self,
        event_id: str,
        amount: object = 5,
        *,
        order_id: int = 7,
        exchange: str = "billing",
        headers: dict[str, Any] | None = None,
    ) -> None:
        """Process one event. Its `message_id` is its `Id`."""
        body = {"Id": event_id, "OrderId": order_id, "Amount": amount}
        published = message(None, body, message_id=event_id, headers=headers)
        event = as_foreign_event(published, exchange, "OrderPaid")
        Processor(self.component).apply([EventTranslator(self.component).decode(event)])

    def send_to_command_queue(self, type: str, body: dict[str, Any], **headers: Any) -> None:
        command = message(type, body, message_id=str(uuid4()), headers=headers)
        decoded = CommandDecoder(self.component.codec, 10_000).decode(command)
        Processor(self.component).apply([decoded])

    def apply_due_commands(self) -> None:
        apply_due(self.component)

    def cents_by_order(self) -> dict[int, int]:
        """Apply the due commands, and return the balances."""
        self.apply_due_commands()
        table = with_dotnet_events.BALANCE.mapping.table
        return {row["id"]: row["cents"] for row in rows(self.database, table)}
