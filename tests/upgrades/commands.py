"""What releases are recorded with: commands of the sample, which each of them knows."""

from typing import Any
from uuid import uuid4

from tests.support.foreign import SentCommand

TABLE = "entities"


def create(entity_id: str | None = None, **properties: Any) -> SentCommand:
    body = {"command_id": str(uuid4()), "entity_id": entity_id or str(uuid4())}
    return SentCommand("entity.Create", body, properties)


def update(entity_id: str, value: str, **properties: Any) -> SentCommand:
    body = {"command_id": str(uuid4()), "entity_id": entity_id, "value": value}
    return SentCommand("entity.UpdateValue", body, properties)


def place(order_id: str) -> SentCommand:
    """An order, not of the component's sample but of tests: the sample cannot be removed."""
    return SentCommand("order.Place", {"command_id": str(uuid4()), "order_id": order_id})


def close(order_id: str) -> SentCommand:
    return SentCommand("order.Close", {"command_id": str(uuid4()), "order_id": order_id})
