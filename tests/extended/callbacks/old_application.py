"""What the old callbacks share: settings, tables, connections and the list of them all."""

import json
import os
import warnings
from collections.abc import Callable
from typing import Any, NamedTuple

import pika
from sqlalchemy import create_engine, make_url
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, scoped_session, sessionmaker

warnings.filterwarnings("ignore", "BlockingConnection is deprecated")

PREFIX = os.environ["COMPONENT_NAME"]
EXCHANGE = f"{PREFIX}.shop"
WORK_QUEUE = f"{PREFIX}.work"
PRICE_QUEUE = f"{PREFIX}.prices"
DECLARED = f"{PREFIX}.declared"  # an exchange and a queue that only callbacks declare
UNLISTED = f"{PREFIX}.unlisted"  # an exchange that the team forgets at first

BROKER = pika.URLParameters(os.environ["AMQP_URL"])
BROKER.heartbeat = 0
DATABASE_URL = make_url(os.environ["DATABASE_URL"])

engine = create_engine(DATABASE_URL, pool_pre_ping=True)
psycopg2_engine = create_engine(DATABASE_URL.set(drivername="postgresql+psycopg2"))
SessionLocal = sessionmaker(engine)
Session = scoped_session(sessionmaker(engine))

own_connection = pika.BlockingConnection(BROKER)
own_channel = own_connection.channel()


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "old_orders"
    id: Mapped[int] = mapped_column(primary_key=True)
    ref: Mapped[str]
    amount: Mapped[int] = mapped_column(default=0)
    status: Mapped[str] = mapped_column(default="new")


class Stock(Base):
    __tablename__ = "old_stock"
    sku: Mapped[str] = mapped_column(primary_key=True)
    quantity: Mapped[int]


class Note(Base):
    __tablename__ = "old_notes"
    id: Mapped[int] = mapped_column(primary_key=True)
    text: Mapped[str]
    data: Mapped[bytes | None]
    order_id: Mapped[int | None]


class Consumer(NamedTuple):
    """`options` are those of the `Callback`."""

    function: Callable[..., Any]
    options: dict[str, Any]


CONSUMERS: dict[str, Consumer] = {}


def consumes(database, name=None, **options):
    """Give a callback a queue of its own."""

    def register(function):
        CONSUMERS[name or function.__name__] = Consumer(function, {"database": database, **options})
        return function

    return register


def queue_of(name):
    return f"{PREFIX}.{name}"


def announce(channel, routing_key, **content):
    properties = pika.BasicProperties(content_type="application/json", delivery_mode=2)
    channel.basic_publish(EXCHANGE, routing_key, json.dumps(content), properties)


def save_order(body):
    """Commit the order of a message, and return its id."""
    with SessionLocal() as session:
        order = Order(**json.loads(body))
        session.add(order)
        session.commit()
        return order.id


def save_note(text, data=None):
    with SessionLocal.begin() as session:
        session.add(Note(text=text, data=data))
