"""dramatiq with the callbacks of `benchmarks.billing`, and the other peers' inbox and outbox."""

import json
import os
from dataclasses import replace
from datetime import date
from types import SimpleNamespace
from typing import Any
from uuid import UUID

import dramatiq
from dramatiq.brokers.rabbitmq import RabbitmqBroker
from sqlalchemy import create_engine
from sqlalchemy.orm import Session

from benchmarks.baselines import job
from benchmarks.billing import callbacks
from benchmarks.peers.publishing import commands, publish_and_delete

engine = create_engine(os.environ["DATABASE_URL"], pool_size=0)  # without a limit
broker = RabbitmqBroker(url=os.environ["AMQP_URL"])
dramatiq.set_broker(broker)

PARSERS = {"command_id": UUID, "account_id": UUID, "booked_on": date.fromisoformat}


@dramatiq.actor(queue_name=f"{os.environ['COMPONENT_NAME']}.commands")
def bill(body: str) -> None:
    content = json.loads(body)
    parsed = {name: parse(content[name]) for name, parse in PARSERS.items() if name in content}
    command = SimpleNamespace(**content | parsed)
    stored = content | {"entity_id": content["account_id"]}
    with engine.connect() as connection, Session(connection, autoflush=False) as session:
        database: Any = connection.connection.driver_connection
        connection.begin()
        if database.execute(job.SELECT_KNOWN, (command.command_id,)).fetchone():
            return
        version = callbacks.apply(session, command.name, command)
        session.flush()
        event = job.new_event(command.command_id, command.account_id, command.name, version or 0)
        (row_id,) = database.execute(*job.outbox_insert(stored, event)).fetchone()
        database.execute(*job.inbox_insert(stored, event, "applied"))
        connection.commit()
        database.autocommit = True
        publish_and_delete(database, replace(event, row=row_id))
        database.autocommit = False


if __name__ == "__main__":
    for each in commands():
        bill.send(each)
    broker.close()
