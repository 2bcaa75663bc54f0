"""`python -m benchmarks.orders.sender COUNT PAUSE`: publishes orders to ddd-component."""

import json
import os
from datetime import UTC, datetime
from uuid import uuid4

import pika

from benchmarks.baselines.pump import Pump
from benchmarks.orders.workload import orders_to_send


def main() -> None:
    queue = f"{os.environ['COMPONENT_NAME']}.commands"
    pump = Pump()
    unconfirmed = pump.confirm()
    for number, order in enumerate(orders_to_send(), start=1):
        command_id = str(uuid4())
        content = {
            "command_id": command_id,
            "timestamp": datetime.now(UTC).isoformat(),
            "order_id": order.id,
            "has_card": order.has_card,
        }
        properties = pika.BasicProperties(
            type="order.Place",
            content_type="application/json",
            message_id=command_id,
            delivery_mode=pika.DeliveryMode.Persistent,
        )
        unconfirmed[number] = None
        pump.channel.basic_publish("", queue, json.dumps(content).encode(), properties)
        pump.step()  # sends it
    while unconfirmed:
        pump.step(1)
    pump.close()


if __name__ == "__main__":
    main()
