"""The callback in a consumer of pika and SQLAlchemy: a commit and an ack each, and no inbox."""

import json
import os
import signal
import sys
from typing import Any
from uuid import UUID

import pika
from pika.adapters.blocking_connection import BlockingChannel
from sqlalchemy import create_engine
from sqlalchemy.orm import Session

from benchmarks.services.callback import update_value

PREFETCH = 50


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    engine = create_engine(os.environ["DATABASE_URL"])
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.basic_qos(prefetch_count=PREFETCH)

    def on_message(channel: BlockingChannel, method: Any, properties: Any, body: bytes) -> None:
        command = json.loads(body)
        with Session(engine) as session:
            update_value(session, UUID(command["entity_id"]), command["value"])
            session.commit()
        channel.basic_ack(method.delivery_tag)

    channel.basic_consume(f"{os.environ['COMPONENT_NAME']}.commands", on_message)
    print("ready", flush=True)
    channel.start_consuming()


if __name__ == "__main__":
    main()
