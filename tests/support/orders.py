"""A component with orders and things, whose handlers and listeners use the session as well."""

from collections import Counter
from collections.abc import Callable
from copy import copy
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import event
from sqlalchemy.orm import Session

from domain.messages import Command, Event
from persistence.engine.database import Database
from persistence.tables import outbox
from persistence.unit_of_work import UnitOfWork
from tests.sample.aggregates import AGGREGATES
from tests.sample.order_table import lines, metadata, orders
from tests.sample.with_projection import sales
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from tests.support.intake import FakeIntake
from tests.support.messages import message
from worker import Aggregate
from worker.amqp.intake import Delivery
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.composition import compose
from worker.consumer.pending import BatchSizer

# Called with each command that has been handled, and the session; may raise.
Mischief = Callable[[Command, Session], None]


def orders_component(database: Database, mischief: Mischief, **changes: Any) -> Component:
    """Return a component with things and orders; a listener keeps what was sold."""
    url = database.url.render_as_string(hide_password=False)
    aggregates = [_mischievous(one, mischief) for one in AGGREGATES]
    component = compose(settings(url, **changes), aggregates)
    component.database.dispose()
    component.database = database
    return component


def _mischievous(aggregate: Aggregate, mischief: Mischief) -> Aggregate:
    class Handler(aggregate.handler):  # type: ignore[name-defined, misc]
        def __init__(self, repository: Any, unit: UnitOfWork) -> None:
            super().__init__(repository)
            self._unit = unit

        def handle(self, command: Command) -> list[Event]:
            events: list[Event] = super().handle(command)
            mischief(command, self._unit.session)
            return events

    changed = copy(aggregate)  # `replace` would derive the same schemas anew
    object.__setattr__(changed, "handler", Handler)
    object.__setattr__(changed, "dependencies", lambda unit, _: {"unit": unit})
    return changed


class OrdersHarness:
    """A component with orders and things that applies batches to a database."""

    def __init__(self, database: Database, **changes: Any) -> None:
        metadata.create_all(database.engine)
        self.database = database
        self.mischief: Mischief = lambda command, session: None
        self.component = orders_component(database, self._do_mischief, **changes)
        self.statements: list[str] = []
        event.listen(database.engine, "before_cursor_execute", self._note)

    def close(self) -> None:
        event.remove(self.database.engine, "before_cursor_execute", self._note)

    def apply(self, *messages: ReceivedMessage) -> Counter[str]:
        """Apply these messages as one batch, and count them by result."""
        intake = FakeIntake()
        intake.waiting += [Delivery(n, False, one) for n, one in enumerate(messages, 1)]
        sizer = BatchSizer(1000, 10)
        parts = LoopParts(self.component, takes_waiting=lambda: False, intake=intake, sizer=sizer)
        parts.scheduler.begin()  # once for a subscription, so no statement of a batch
        self.statements.clear()
        batches = parts.loop
        endings: Counter[str] = Counter()
        while batches.unsettled:
            endings += batches.step().counts
        assert sorted(intake.settled) == list(range(1, len(messages) + 1))
        return endings

    def place(self, *products: str) -> UUID:
        """Place an order with a line for each product."""
        order_id = uuid4()
        self.apply(place(order_id), *(add(order_id, product) for product in products))
        with self.database.engine.begin() as connection:
            connection.execute(outbox.delete())
            connection.execute(sales.delete())
        return order_id

    def order(self, order_id: UUID) -> tuple[int, dict[str, int]] | None:
        """Return version and lines of an order, or None."""
        version = [row["version"] for row in rows(self.database, orders) if row["id"] == order_id]
        found = [row for row in rows(self.database, lines) if row["order_id"] == order_id]
        assert version or not found
        parts = {row["product"]: row["quantity"] for row in found}
        return (version[0], parts) if version else None

    def sold(self) -> list[str]:
        return sorted(row["product"] for row in rows(self.database, sales))

    def versions(self, aggregate_id: UUID) -> list[int]:
        """Return the versions of the events of an aggregate, in the order of publication."""
        sent = rows(self.database, outbox)
        return [
            row["headers"]["aggregate-version"]
            for row in sent
            if row["aggregate_id"] == aggregate_id
        ]

    @property
    def savepoints(self) -> int:
        return sum(statement.startswith("SAVEPOINT") for statement in self.statements)

    def _do_mischief(self, command: Command, session: Session) -> None:
        self.mischief(command, session)

    def _note(self, connection: Any, cursor: Any, statement: str, *rest: Any) -> None:
        self.statements.append(" ".join(statement.split()))


def place(order_id: UUID, reference: str | None = None) -> ReceivedMessage:
    more = {"reference": reference} if reference else {}
    return _message("Place", order_id, **more)


def add(order_id: UUID, product: str, quantity: int = 1) -> ReceivedMessage:
    return _message("AddLine", order_id, product=product, quantity=quantity)


def drop(order_id: UUID, product: str) -> ReceivedMessage:
    return _message("RemoveLine", order_id, product=product)


def close(order_id: UUID) -> ReceivedMessage:
    return _message("Close", order_id)


def _message(type: str, order_id: UUID, **fields: Any) -> ReceivedMessage:
    body = {"command_id": str(uuid4()), "order_id": str(order_id), **fields}
    return message(f"order.{type}", body)
