"""An old callback that books amounts to accounts, and answers its caller. Tests bind `Session`."""

import gzip
import json

import pika
from sqlalchemy.orm import sessionmaker

from tests.support.callbacks import Account, Base
from worker import Callback

QUEUE = "old.bookings"
Session = sessionmaker()


def on_message(channel, method, properties, body):
    booking = json.loads(gzip.decompress(body) if properties.content_encoding else body)
    with Session() as session:
        account = session.get(Account, booking["account"])
        if account is None:
            channel.basic_reject(method.delivery_tag, requeue=False)
            return
        account.balance = account.balance * booking.get("times", 1) + booking["cents"]
        booked = {"account": account.id, "balance": account.balance}
        session.commit()
    channel.queue_declare("receipts", durable=True)
    if properties.reply_to:
        answer = gzip.compress(json.dumps({"thanks": booking["name"]}).encode())
        channel.basic_publish("", properties.reply_to, answer)
    else:
        channel.basic_publish("bank", "booked", json.dumps(booked))
        channel.basic_publish("", "receipts", b"\xff", pika.BasicProperties(priority=3))
    channel.basic_ack(method.delivery_tag)


SERVICES = (Callback(QUEUE, on_message, database=Session, metadata=Base.metadata),)
PUBLICATION_EXCHANGES = ("bank", "")
