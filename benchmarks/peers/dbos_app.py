"""DBOS: an order is one durable workflow. With arguments, the program sends orders."""

import os
import signal
import sys
from threading import Semaphore
from time import sleep

from dbos import DBOS, DBOSClient, SQLAlchemyDatasource
from sqlalchemy import text

from benchmarks.orders.workload import (
    CHARGE_SECONDS,
    CHARGES_AT_ONCE,
    DEADLINE_SECONDS,
    orders_to_send,
)

DATABASE_URL = os.environ["DATABASE_URL"]
QUEUE = "orders"
CONNECTIONS = 20  # in each of its two pools
# An order that waits for its deadline keeps a thread too.
WORKFLOWS_AT_ONCE = 2 * CHARGES_AT_ONCE
POLL_SECONDS = 0.01  # A longer pause would save some CPU time, but delay each order.

INSERT = text("INSERT INTO orders VALUES (:id, :has_card, 'open', 1)")
END = text("UPDATE orders SET state = :state, version = version + 1 WHERE id = :id")


def serve() -> None:
    stop_signals = {signal.SIGTERM}
    signal.pthread_sigmask(signal.SIG_BLOCK, stop_signals)
    config = {"name": "orders", "system_database_url": DATABASE_URL, "log_level": "WARNING"}
    DBOS(config=config | {"sys_db_pool_size": CONNECTIONS, "enable_otlp": False})
    pool = {"pool_size": CONNECTIONS, "max_overflow": 0, "pool_pre_ping": False}
    database = SQLAlchemyDatasource.create(DATABASE_URL, engine_kwargs=pool)
    charges = Semaphore(CHARGES_AT_ONCE)

    @database.transaction(isolation_level="READ COMMITTED")
    def place(order_id: str, has_card: bool) -> None:
        database.sql_session().execute(INSERT, {"id": order_id, "has_card": has_card})

    @DBOS.step()
    def charge() -> None:
        with charges:
            sleep(CHARGE_SECONDS)

    @database.transaction(isolation_level="READ COMMITTED")
    def end(order_id: str, state: str) -> None:
        database.sql_session().execute(END, {"id": order_id, "state": state})

    @DBOS.workflow(name="order")
    def order(order_id: str, has_card: bool) -> None:
        place(order_id, has_card)
        if has_card:
            charge()
            end(order_id, "paid")
        else:
            DBOS.sleep(DEADLINE_SECONDS)
            end(order_id, "expired")

    DBOS.launch()
    DBOS.register_queue(
        QUEUE, worker_concurrency=WORKFLOWS_AT_ONCE, polling_interval_sec=POLL_SECONDS
    )
    print("ready", flush=True)
    signal.sigwait(stop_signals)
    DBOS.destroy()


def send() -> None:
    client = DBOSClient(system_database_url=DATABASE_URL)
    for order in orders_to_send():
        options = {"queue_name": QUEUE, "workflow_name": "order", "workflow_id": order.id}
        client.enqueue(options, *order)
    client.destroy()


if __name__ == "__main__":
    if sys.argv[1:]:
        send()
    else:
        serve()
