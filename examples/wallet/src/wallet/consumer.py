import json
import os

import pika
from sqlalchemy import create_engine
from sqlalchemy.orm import Session

from wallet.models import Wallet

engine = create_engine(os.environ["DATABASE_URL"])


def on_message(channel, method, properties, body):
    booking = json.loads(body)
    with Session(engine) as session:
        wallet = session.get(Wallet, booking["walletId"], with_for_update=True)
        if wallet is None:
            channel.basic_reject(method.delivery_tag, requeue=False)
            return
        wallet.balance += booking["cents"]
        booked = {"walletId": wallet.id, "balance": wallet.balance}
        session.commit()
    channel.basic_publish("bank", "booked", json.dumps(booked))
    channel.basic_ack(method.delivery_tag)


if __name__ == "__main__":
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.queue_declare("wallet.bookings", durable=True)
    channel.exchange_declare("bank", "topic", durable=True)
    channel.basic_qos(prefetch_count=1)
    channel.basic_consume("wallet.bookings", on_message)
    channel.start_consuming()
