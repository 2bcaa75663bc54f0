"""A Django callback that commits, and then tells Celery, a web service or syslog."""

import json
import logging
import os
import socket
from functools import partial
from logging.handlers import SysLogHandler
from urllib.request import ProxyHandler, build_opener

from celery import Celery
from django.db import connection, models, transaction
from sqlalchemy import make_url

from tests.support.traces import Traces
from tests.support.transactions import configure_django
from worker import Callback

configure_django(make_url(os.environ["DATABASE_URL"]))
traces = Traces(os.environ["TRACES"])

app = Celery(broker=os.environ["AMQP_URL"])
app.conf.update(
    task_default_queue=f"{os.environ['COMPONENT_NAME']}-tasks",
    broker_transport_options={"confirm_publish": "CONFIRM_PUBLISH" in os.environ},
    worker_enable_remote_control=False,
)


class Entry(models.Model):
    number = models.IntegerField()

    class Meta:
        app_label = "bank"
        db_table = "entries"


@app.task
def send_receipt(number):
    traces.note("found" if Entry.objects.filter(number=number).exists() else "missed", number)


def call(url):
    build_opener(ProxyHandler({})).open(url, timeout=60).close()


def log_to_syslog(port, line):
    logger = logging.Logger("bank")
    handler = SysLogHandler(("127.0.0.1", port), socktype=socket.SOCK_STREAM)
    logger.addHandler(handler)
    logger.warning(line)
    handler.close()


def on_message(channel, method, properties, body):
    booking = json.loads(body)
    number = booking["number"]
    traces.note("calls", number)
    with transaction.atomic():
        Entry.objects.create(number=number)
        if booking.get("then") == "http on commit":
            transaction.on_commit(partial(call, f"{booking['url']}/{number}"))
    match booking.get("then", "delay"):
        case "delay":
            send_receipt.delay(number)
        case "http":
            call(f"{booking['url']}/{number}")
        case "syslog":
            log_to_syslog(booking["port"], f"booked {number}")
    channel.basic_ack(method.delivery_tag)
    traces.pass_gate(f"acknowledged {number}")


SERVICES = (Callback(f"{os.environ['COMPONENT_NAME']}-bookings", on_message, database=connection),)
PUBLICATION_EXCHANGES = ("",)
