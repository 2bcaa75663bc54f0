"""pgqueuer, on asyncpg and uvloop. With arguments, the program sends orders.

Each step of an order is a job. With `BENCH_PAY_IN_CHARGE`, the charge also stores the payment.
"""

import asyncio
import json
import os
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta

import asyncpg
import pgqueuer
import uvloop
from pgqueuer import AsyncpgDriver, AsyncpgPoolDriver, Job, Queries, QueueManager

from benchmarks.baselines.job import dsn
from benchmarks.orders.workload import (
    CHARGE_SECONDS,
    CHARGES_AT_ONCE,
    DEADLINE_SECONDS,
    Order,
    orders_to_send,
)

# The fastest of the values that were tried.
CONNECTIONS = 10
BATCH_SIZE = 250
JOBS_AT_ONCE = 500

PAYS_IN_CHARGE = "BENCH_PAY_IN_CHARGE" in os.environ
TIME_TO_PAY = timedelta(seconds=DEADLINE_SECONDS)

INSERT = "INSERT INTO orders VALUES ($1, $2, 'open', 1) ON CONFLICT DO NOTHING RETURNING id"
PAY = "UPDATE orders SET state = 'paid', version = version + 1 WHERE id = $1 AND state = 'open'"
EXPIRE = """
    UPDATE orders SET state = 'expired', version = version + 1
    WHERE id = $1 AND state = 'open' AND NOT has_card
"""


async def keep_session(connection: asyncpg.Connection) -> None:
    """Replace the pool's reset of a returned connection, which costs a round trip."""


@asynccontextmanager
async def create_manager() -> AsyncIterator[QueueManager]:
    size = {"min_size": CONNECTIONS, "max_size": CONNECTIONS}
    async with asyncpg.create_pool(dsn(), reset=keep_session, **size) as pool:
        queries = Queries(AsyncpgPoolDriver(pool))
        await queries.install()
        manager = QueueManager(queries)
        charges = asyncio.Semaphore(CHARGES_AT_ONCE)

        @manager.entrypoint("place")
        async def place(job: Job) -> None:
            order = Order(*json.loads(job.payload))
            delays = {"expire": TIME_TO_PAY}
            if order.has_card:
                delays["charge"] = timedelta(0)
            payloads = [order.id.encode()] * len(delays)
            priorities = [0] * len(delays)
            async with pool.acquire() as connection, connection.transaction():
                if await connection.fetchval(INSERT, *order):
                    enqueue = Queries(AsyncpgDriver(connection)).enqueue
                    await enqueue(list(delays), payloads, priorities, list(delays.values()))

        @manager.entrypoint("charge")
        async def charge(job: Job) -> None:
            async with charges:  # A `concurrency_limit` would be checked in SQL, which costs more.
                await asyncio.sleep(CHARGE_SECONDS)
            if PAYS_IN_CHARGE:
                await pay(job)
            else:
                await queries.enqueue("pay", job.payload)

        @manager.entrypoint("pay")
        async def pay(job: Job) -> None:
            await pool.execute(PAY, job.payload.decode())

        @manager.entrypoint("expire")
        async def expire(job: Job) -> None:
            await pool.execute(EXPIRE, job.payload.decode())

        print("ready", flush=True)
        yield manager


async def send() -> None:
    connection = await asyncpg.connect(dsn())
    queries = Queries(AsyncpgDriver(connection))
    for order in orders_to_send():
        await queries.enqueue("place", json.dumps(order).encode())
    await connection.close()


if __name__ == "__main__":
    if sys.argv[1:]:
        uvloop.run(send())
    else:
        uvloop.run(
            pgqueuer.run(create_manager, batch_size=BATCH_SIZE, max_concurrent_tasks=JOBS_AT_ONCE)
        )
