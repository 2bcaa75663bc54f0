"""A component whose `ON_START` declares its queues, and whose callback declares too.

With `TRANSIENT`, it declares as pika does by default. With `OWNS_ALL`, it has neither a foreign
queue nor publications.
"""

import json
import os
import warnings

import pika
from pika.exceptions import ChannelClosedByBroker

from tests.sample.things import THING
from tests.support.traces import Traces
from worker import Callback
from worker.runtime import declaring

BOOKINGS, BANK, STATEMENTS = (
    f"{os.environ['COMPONENT_NAME']}-{suffix}" for suffix in ("bookings", "bank", "statements")
)
IS_DURABLE = "TRANSIENT" not in os.environ

warnings.filterwarnings("ignore", "BlockingConnection is deprecated")
traces = Traces(os.environ["TRACES"])
declaring.INTERVAL_SECONDS = float(os.environ.get("INTERVAL", declaring.INTERVAL_SECONDS))


def declare():
    traces.note("starts", os.getpid())
    if traces.is_closed("declaring"):
        raise RuntimeError("The vault is sealed.")
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
        try:
            connection.channel().queue_declare(BOOKINGS, passive=True)
        except ChannelClosedByBroker:
            traces.note("losses", os.getpid())
        channel = connection.channel()
        channel.exchange_declare(BANK, "fanout", durable=IS_DURABLE)
        channel.queue_declare(STATEMENTS, durable=IS_DURABLE)
        channel.queue_bind(STATEMENTS, BANK)
        channel.queue_declare(BOOKINGS, durable=IS_DURABLE)


def on_message(channel, method, properties, body):
    booking = json.loads(body)
    traces.note("calls", booking["number"])
    if "declare" in booking:
        try:
            reply = channel.queue_declare(**booking["declare"]).method
            traces.note("replies", f"{reply.queue} has {reply.message_count}")
        except ChannelClosedByBroker as error:
            traces.note("replies", error.reply_code)
    else:
        channel.basic_publish(BANK, "booked", str(booking["number"]))
    channel.basic_ack(method.delivery_tag)


ON_START = (declare,)
if "OWNS_ALL" in os.environ:
    AGGREGATES = (THING,)
else:
    SERVICES = (Callback(BOOKINGS, on_message, database=None),)
    PUBLICATION_EXCHANGES = (BANK,)
