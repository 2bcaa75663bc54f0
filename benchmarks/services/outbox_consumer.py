"""The callback in a consumer of pika and SQLAlchemy, with an inbox, an outbox and confirms."""

import json
import os
import signal
import sys
from typing import Any
from uuid import UUID

import pika
from pika.adapters.blocking_connection import BlockingChannel
from sqlalchemy import create_engine, text
from sqlalchemy.orm import Session

from benchmarks.services.callback import update_value
from benchmarks.services.plain_consumer import PREFETCH

CREATE_TABLES = text("""
    CREATE TABLE seen (id uuid PRIMARY KEY);
    CREATE TABLE unsent (id uuid PRIMARY KEY, body text NOT NULL)
""")
REMEMBER = text("INSERT INTO seen VALUES (:command_id) ON CONFLICT DO NOTHING RETURNING id")
STORE_EVENT = text("INSERT INTO unsent VALUES (:command_id, :body)")
DELETE_EVENT = text("DELETE FROM unsent WHERE id = :command_id")
PERSISTENT = pika.BasicProperties(delivery_mode=pika.DeliveryMode.Persistent)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    name = os.environ["COMPONENT_NAME"]
    engine = create_engine(os.environ["DATABASE_URL"])
    autocommit = engine.connect().execution_options(isolation_level="AUTOCOMMIT")
    autocommit.execute(CREATE_TABLES)
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.confirm_delivery()
    channel.basic_qos(prefetch_count=PREFETCH)

    def on_message(channel: BlockingChannel, method: Any, properties: Any, body: bytes) -> None:
        command = json.loads(body)
        row = {"command_id": command["command_id"], "body": body.decode()}
        with Session(engine) as session:
            if session.scalar(REMEMBER, row):
                update_value(session, UUID(command["entity_id"]), command["value"])
                session.execute(STORE_EVENT, row)
                session.commit()
        channel.basic_publish(f"{name}.events", "", body, PERSISTENT, mandatory=True)
        autocommit.execute(DELETE_EVENT, row)
        channel.basic_ack(method.delivery_tag)

    channel.basic_consume(f"{name}.commands", on_message)
    print("ready", flush=True)
    channel.start_consuming()


if __name__ == "__main__":
    main()
