"""Coroutines that write by a connection on `self`. `BASE` names their base class.

The previous release imports this file too.
"""

import asyncio
import os

import asyncpg

import worker
from domain import handles
from tests.sample.with_tasks import AGGREGATES, Charge, Confirm

__all__ = ["AGGREGATES", "TASK_HANDLERS"]

BASE = os.environ["BASE"]


class Ledger(getattr(worker, BASE)):
    concurrency = 4
    connection = None

    @handles(Charge)
    async def charge(self, task):
        if str(task.booking_id) == os.environ.get("PROVIDER_IS_DOWN_FOR"):
            raise ConnectionError
        if self.connection is None:
            url = os.environ["DATABASE_URL"].replace("+psycopg", "")
            self.connection = await asyncpg.connect(url)
        async with self.connection.transaction():
            insert = "INSERT INTO ledger VALUES ($1, $2)"
            await self.connection.execute(insert, task.booking_id, BASE)
            await asyncio.sleep(0.05)
            if task.booking_id % 5 == 0 and self.context.attempt == 1:
                raise ConnectionError
        return Confirm(booking_id=task.booking_id)


TASK_HANDLERS = (Ledger,)
