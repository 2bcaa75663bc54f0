"""The commands and the values with which orders are recorded."""

from typing import Any
from uuid import uuid4

from tests.support.foreign import SentCommand

# A float cannot hold this total.
STATE: dict[str, Any] = {
    "total": "9007199254740993.10",
    "status": "paid",
    "address": {"city": "Žilina", "zip": "010 01"},
    "lines": [
        {"product": "tea", "price": "9007199254740993.60"},
        {"product": "coupon", "price": "-0.50"},
    ],
    "paid_at": "2026-01-31T12:00:00.000001+00:00",
}


def command(name: str, order_id: str, **fields: Any) -> SentCommand:
    body = {"command_id": str(uuid4()), "order_id": order_id, **fields}
    return SentCommand(f"order.{name}", body)
