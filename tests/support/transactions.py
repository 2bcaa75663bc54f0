"""An application that sends in its transactions: `python -m tests.support.transactions KIND …`.

The further arguments are the number of transactions, and the ids of things. Each transaction locks
a thing, raises its number in the table `counters`, and sends that as its new value. A third roll
back, and send the value `undone`. A few stay open for a while. It uses the settings of the worker.

If `STAGES` names a folder, each fifth of the transactions waits for a file there: `0` to `4`.
"""

import asyncio
import os
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from random import Random
from time import sleep
from typing import NamedTuple
from uuid import UUID

import psycopg
import sqlalchemy as sa
from sqlalchemy.orm import Session

from tests.sample.thing import UpdateValue
from tests.support.waiting import wait_for
from worker import Client

CONCURRENCY = 8
CREATE_COUNTERS = "CREATE TABLE counters (id text PRIMARY KEY, number integer NOT NULL)"
KINDS_ON_SQLITE = ("session", "connection", "django", "async_session", "async_connection")
KINDS = (*KINDS_ON_SQLITE, "psycopg")
SQLITE_WAIT_SECONDS = 120
STAGE_COUNT = 5


class Undo(Exception):
    """Rolls a transaction back."""


class Plan(NamedTuple):
    """One transaction."""

    thing_id: UUID
    commits: bool
    stage: int
    seconds_open: float

    @property
    def lock(self) -> str:
        return f"UPDATE sample_things SET version = version WHERE id = '{self.thing_id.hex}'"

    @property
    def count(self) -> str:
        where = f"id = '{self.thing_id}'"
        return f"UPDATE counters SET number = number + 1 WHERE {where} RETURNING number"

    def wait_for_stage(self) -> None:
        if folder := os.environ.get("STAGES"):
            wait_for(Path(folder, str(self.stage)).exists, "the next stage", 300)

    def command(self, number: int) -> UpdateValue:
        return UpdateValue(thing_id=self.thing_id, value=str(number) if self.commits else "undone")


def make_plans(count: int, thing_ids: list[UUID]) -> list[Plan]:
    chance = Random(count)
    return [
        Plan(
            chance.choice(thing_ids),
            commits=number % 3 != 2,
            stage=STAGE_COUNT * number // count,
            seconds_open=0.3 if number % 200 == 100 else 0,  # longer than between two polls
        )
        for number in range(count)
    ]


def engine_options(url: sa.URL) -> dict[str, object]:
    is_sqlite = url.get_backend_name() == "sqlite"
    return {
        "pool_size": CONCURRENCY,
        "connect_args": {"timeout": SQLITE_WAIT_SECONDS} if is_sqlite else {},
    }


# Each of these yields a connection in a transaction, and a function that runs SQL on it.


@contextmanager
def with_session(engine: sa.Engine) -> Iterator[tuple[object, Callable]]:
    with Session(engine) as session, session.begin():
        yield session, lambda sql: session.execute(sa.text(sql))


@contextmanager
def with_connection(engine: sa.Engine) -> Iterator[tuple[object, Callable]]:
    with engine.begin() as connection:
        yield connection, connection.exec_driver_sql


@contextmanager
def with_psycopg(engine: sa.Engine) -> Iterator[tuple[object, Callable]]:
    with engine.connect() as pooled:
        connection = pooled.connection.driver_connection
        assert isinstance(connection, psycopg.Connection)
        with connection.transaction():
            yield connection, connection.execute


@contextmanager
def with_django(_engine: sa.Engine) -> Iterator[tuple[object, Callable]]:
    from django.db import connection, transaction  # noqa: PLC0415 - after its settings

    with transaction.atomic(), connection.cursor() as cursor:
        yield connection, cursor.execute


def configure_django(url: sa.URL) -> None:
    import django  # noqa: PLC0415 - only this kind needs it
    from django.conf import settings  # noqa: PLC0415 - the same

    if url.get_backend_name() == "sqlite":
        database = {
            "ENGINE": "django.db.backends.sqlite3",
            "OPTIONS": {"timeout": SQLITE_WAIT_SECONDS},
        }
    else:
        database = {
            "ENGINE": "django.db.backends.postgresql",
            "USER": url.username,
            "PASSWORD": url.password,
            "HOST": url.host,
            "PORT": url.port,
        }
    settings.configure(DATABASES={"default": {"NAME": url.database, **database}})
    django.setup()


def run_one(client: Client, begin: Callable, plan: Plan) -> None:
    plan.wait_for_stage()
    with suppress(Undo), begin() as (connection, execute):
        execute(plan.lock)
        ((number,),) = execute(plan.count).fetchall()
        client.send(plan.command(number), connection=connection)
        sleep(plan.seconds_open)
        if not plan.commits:
            raise Undo


def run_in_threads(client: Client, kind: str, url: sa.URL, plans: list[Plan]) -> None:
    if kind == "django":
        configure_django(url)
    engine = sa.create_engine(url, **engine_options(url))
    begin = partial(globals()[f"with_{kind}"], engine)
    with ThreadPoolExecutor(CONCURRENCY) as pool:
        list(pool.map(partial(run_one, client, begin), plans))
    engine.dispose()


async def run_in_tasks(client: Client, kind: str, url: sa.URL, plans: list[Plan]) -> None:
    from sqlalchemy.ext import asyncio as async_sa  # noqa: PLC0415 - the others must do without it

    driver = "postgresql+asyncpg" if kind == "async_session" else "postgresql+psycopg"
    if url.get_backend_name() == "sqlite":
        driver = "sqlite+aiosqlite"
    engine = async_sa.create_async_engine(url.set(drivername=driver), **engine_options(url))
    begin = async_sa.async_sessionmaker(engine).begin if kind == "async_session" else engine.begin

    # Each share can wait for its stage in a thread, and the default pool may have too few.
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(CONCURRENCY))

    async def run_share(share: list[Plan]) -> None:
        for plan in share:
            await asyncio.to_thread(plan.wait_for_stage)
            with suppress(Undo):
                async with begin() as connection:
                    await connection.execute(sa.text(plan.lock))
                    number = await connection.scalar(sa.text(plan.count))
                    await client.send_async(plan.command(number), connection=connection)
                    await asyncio.sleep(plan.seconds_open)
                    if not plan.commits:
                        raise Undo

    await asyncio.gather(*(run_share(plans[first::CONCURRENCY]) for first in range(CONCURRENCY)))
    await engine.dispose()


def main(kind: str, count: str, *thing_ids: str) -> None:
    plans = make_plans(int(count), [*map(UUID, thing_ids)])
    url = sa.make_url(os.environ["DATABASE_URL"])
    with Client() as client:
        if kind.startswith("async"):
            asyncio.run(run_in_tasks(client, kind, url, plans))
        else:
            run_in_threads(client, kind, url, plans)


if __name__ == "__main__":
    main(*sys.argv[1:])
