"""The callback of the manual's wallet, as a component. As a program, it runs under plain pika."""

import os
import signal
import sys

import pika
from wallet.consumer import engine, on_message

from benchmarks.services.plain_consumer import PREFETCH
from worker import Callback

QUEUE = f"{os.environ['COMPONENT_NAME']}.bookings"
SERVICES = (Callback(QUEUE, on_message, database=engine),)
PUBLICATION_EXCHANGES = ("bank",)

if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.basic_qos(prefetch_count=PREFETCH)
    channel.basic_consume(QUEUE, on_message)
    channel.start_consuming()
