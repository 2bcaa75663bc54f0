"""The broker and the database of a run: the ones of the environment, or private ones."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from statistics import median
from timeit import repeat
from urllib.parse import urlsplit

import psycopg

from benchmarks.delay import Delay, delay_to
from benchmarks.processes import listener
from tools.packages import Say
from tools.rabbitmq import rabbitmq
from tools.servers import postgresql


@dataclass(frozen=True)
class Servers:
    """URLs as the worker takes them, and the process ids behind them where they can be seen.

    `delay` stands between PostgreSQL and the measured systems. Setup and verification bypass it.
    """

    amqp_url: str
    database_url: str
    delay: Delay | None = None

    @property
    def pids(self) -> dict[str, int | None]:
        return {
            "broker": listener(urlsplit(self.amqp_url).port or 5672),
            "database": listener(urlsplit(self.database_url).port or 5432),
        }

    def url(self, database: str) -> str:
        """Return the URL of another database of the same server."""
        return urlsplit(self.database_url)._replace(path=f"/{database}").geturl()

    def dsn(self, database: str) -> str:
        return self.url(database).replace("postgresql+psycopg://", "postgresql://", 1)

    def for_systems(self, url: str) -> str:
        """Return the URL by which the measured systems reach a database."""
        return self.delay.reroute(url) if self.delay else url

    def count_round_trips(self) -> int:
        """Return the round trips to PostgreSQL that have been delayed so far."""
        return self.delay.count_round_trips() if self.delay else 0

    def measure_round_trip(self) -> float:
        """Return the median seconds that `SELECT 1` takes the measured systems."""
        with psycopg.connect(self.for_systems(self._own_dsn), autocommit=True) as connection:
            return median(repeat(lambda: connection.execute("SELECT 1"), number=1, repeat=300))

    def administer(self, *statements: str) -> None:
        with psycopg.connect(self._own_dsn, autocommit=True) as connection:
            for statement in statements:
                connection.execute(statement)

    @property
    def _own_dsn(self) -> str:
        return self.dsn(urlsplit(self.database_url).path.lstrip("/"))


@contextmanager
def servers(say: Say) -> Iterator[Servers]:
    """Yield running servers; the ones started here end here. `say` is told what is being done."""
    with rabbitmq(say) as amqp_url, postgresql(say) as database_url:
        yield Servers(amqp_url, database_url)


@contextmanager
def delayed(servers: Servers, milliseconds: float) -> Iterator[Servers]:
    """Yield the same servers, with this time added to each round trip to PostgreSQL."""
    if not milliseconds:
        yield servers
        return
    address = urlsplit(servers.database_url)
    host, port = address.hostname or "127.0.0.1", address.port or 5432
    with delay_to(host, port, milliseconds / 1e3) as delay:
        yield replace(servers, delay=delay)
