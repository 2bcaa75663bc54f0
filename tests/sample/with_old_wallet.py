"""An old pika callback that writes by SQLAlchemy. `tests/support/banks.py` runs it."""

import json
import os

from sqlalchemy import create_engine, text
from sqlalchemy.orm import Session

from tests.support.traces import Traces
from worker import Callback

BOOKINGS = f"{os.environ['COMPONENT_NAME']}-bookings"
BANK = f"{os.environ['COMPONENT_NAME']}-bank"
CREDIT = text("UPDATE wallets SET balance = balance + 1 WHERE id = :id")
RECORD = text("INSERT INTO entries (number) VALUES (:number)")

engine = create_engine(os.environ["DATABASE_URL"])
traces = Traces(os.environ["TRACES"])


def on_message(channel, method, properties, body):
    booking = json.loads(body)
    number = booking["number"]
    traces.note("calls", number)
    traces.note("processes", os.getpid())
    with Session(engine) as session:
        session.execute(RECORD, {"number": number})
        for wallet_id in booking.get("wallets", [1]):
            session.execute(CREDIT, {"id": wallet_id})
            traces.pass_gate(f"written {number}")
        session.commit()
    channel.basic_publish(*booking.get("route", [BANK, "booked"]), str(number))
    channel.basic_ack(method.delivery_tag)
    traces.pass_gate(f"acknowledged {number}")


SERVICES = (Callback(BOOKINGS, on_message, database=engine),)
PUBLICATION_EXCHANGES = (BANK, "")
