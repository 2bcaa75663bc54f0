"""Stands in for the publisher of docs/how-to/foreign-event.md.

It declares the exchange, and repeats one event until the component has bound its queue. Use it only
on a broker of your own: if the owner of the exchange uses another type, its declaration then fails.
"""

import json
import os
from functools import partial
from uuid import uuid4

import pika

EVENT = {"Id": str(uuid4()), "SeatId": 17, "Amount": 120.10, "Purpose": "course"}
returned = []  # The broker returns an event that reaches no queue, before it confirms it.


def declare(channel):
    channel.exchange_declare("billing", "direct", durable=True)
    channel.add_on_return_callback(lambda *message: returned.append(message))
    channel.confirm_delivery(partial(on_confirm, channel), callback=lambda _: publish(channel))


def publish(channel):
    returned.clear()
    properties = pika.BasicProperties(message_id=EVENT["Id"])  # for a subscription without `id`
    channel.basic_publish(
        "billing", "PaymentReceived", json.dumps(EVENT), properties, mandatory=True
    )


def on_confirm(channel, _frame):
    if returned:
        connection.ioloop.call_later(1, partial(publish, channel))
    else:
        connection.close()


connection = pika.SelectConnection(
    pika.URLParameters(os.environ["AMQP_URL"]),
    on_open_callback=lambda it: it.channel(on_open_callback=declare),
    on_close_callback=lambda it, _reason: it.ioloop.stop(),
)
connection.ioloop.start()
connection.ioloop.close()
