"""`make example-wallet`: the callback of examples/wallet under pika and under us, with kills."""

import json
import os
import signal
import sys
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from itertools import groupby, pairwise
from pathlib import Path
from time import monotonic, sleep
from typing import Any, NamedTuple

import click
import pika
import psycopg
from rich.console import Console
from rich.table import Table

from tools.postgresql import PostgreSQLCluster
from tools.rabbitmq import private_rabbitmq
from tools.servers import install_programs, server_folder
from tools.workers import ROOT, only
from worker.tooling.dev.processes import (
    ServerFailed,
    ServerProcess,
    interrupt_on_termination_signals,
    read_log_tail,
    run_worker_command,
)
from worker.tooling.dev.progress import show_progress_spinner

WALLET_COUNT = 10
BOOKINGS_BETWEEN_KILLS = 200
QUEUE = "wallet.bookings"
SUBSCRIBER = "statements"
TIMEOUT_SECONDS = 120
OLD = (("-m", "wallet.consumer"),)
NEW = (("-m", "worker", "consume"), ("-m", "worker", "relay"))


class Result(NamedTuple):
    """The damage of one run. Each booking adds one cent, so a wallet counts its bookings."""

    kill_count: int
    doubled: int
    lost: int
    unheard: int
    out_of_order: int
    repeated: int


class Run:
    """One consumer, with a database of its own, that works off a queue of bookings."""

    def __init__(
        self, channel: Any, environment: Mapping[str, str], log_stem: Path, booking_count: int
    ) -> None:
        self._channel = channel
        self._booking_count = booking_count
        self._environment = environment
        self._log_stem = log_stem
        self._dsn = environment["DATABASE_URL"].replace("+psycopg", "")
        self._logs: list[Path] = []

    def prepare(self) -> None:
        self._query("CREATE TABLE wallets (id int PRIMARY KEY, balance bigint NOT NULL)")
        self._query(f"INSERT INTO wallets SELECT generate_series(1, {WALLET_COUNT}), 0")
        self._channel.queue_declare(QUEUE, durable=True)
        self._channel.exchange_declare("bank", "topic", durable=True)
        self._channel.queue_declare(SUBSCRIBER, durable=True)
        self._channel.queue_bind(SUBSCRIBER, "bank", "booked")
        for number in range(self._booking_count):
            body = json.dumps({"walletId": number % WALLET_COUNT + 1, "cents": 1})
            properties = pika.BasicProperties(message_id=str(number), delivery_mode=2)
            self._channel.basic_publish("", QUEUE, body, properties)

    def kill_at(self, programs: Sequence[Sequence[str]], total: int) -> None:
        """Run the programs until the wallets have this total, and kill them."""
        with self._running(programs, signal.SIGKILL):
            self._wait_until(lambda: self._total() >= total, f"{total} bookings")

    def finish(self, programs: Sequence[Sequence[str]], is_idle: Callable[[], bool]) -> None:
        with self._running(programs, signal.SIGTERM):
            self._wait_until(lambda: self._total() >= self._booking_count, "all bookings")
            self._wait_until(lambda: not self._count(QUEUE) and is_idle(), "the last messages")
            sleep(0.5)  # The old consumer may still hold one.

    def has_sent_all(self) -> bool:
        tables = ("bookings.retries", "bookings.outbox_publications")
        return not any(self._query(f"SELECT 1 FROM {table} LIMIT 1") for table in tables)

    def judge(self, kill_count: int) -> Result:
        heard = defaultdict(list)
        while body := self._channel.basic_get(SUBSCRIBER, auto_ack=True)[2]:
            booked = json.loads(body)
            heard[booked["walletId"]].append(booked["balance"])
        balances = dict(self._query("SELECT id, balance FROM wallets"))
        expected = self._booking_count // WALLET_COUNT
        runs = [[balance for balance, _ in groupby(each)] for each in heard.values()]
        doubled = sum(max(0, balance - expected) for balance in balances.values())
        lost = sum(max(0, expected - balance) for balance in balances.values())
        unheard = sum(balances.values()) - sum(len(set(each)) for each in runs)
        out_of_order = sum(late < early for each in runs for early, late in pairwise(each))
        repeated = sum(map(len, heard.values())) - sum(map(len, runs))
        return Result(kill_count, doubled, lost, unheard, out_of_order, repeated)

    @contextmanager
    def _running(self, programs: Sequence[Sequence[str]], end: signal.Signals) -> Iterator[None]:
        self._logs = [Path(f"{self._log_stem}-{number}.log") for number in range(len(programs))]
        with ExitStack() as stack:
            for arguments, log in zip(programs, self._logs, strict=True):
                process = ServerProcess([sys.executable, *arguments], log, self._environment, end)
                stack.callback(process.stop)
            yield

    def _wait_until(self, condition: Callable[[], object], description: str) -> None:
        deadline = monotonic() + TIMEOUT_SECONDS
        while not condition():
            if monotonic() > deadline:
                tails = "\n".join(map(read_log_tail, self._logs))
                raise ServerFailed(f"Waited in vain for {description}. The logs end:\n{tails}")
            sleep(0.01)

    def _total(self) -> int:
        return int(self._query("SELECT sum(balance) FROM wallets")[0][0])

    def _count(self, queue: str) -> int:
        return int(self._channel.queue_declare(queue, passive=True).method.message_count)

    def _query(self, sql: str) -> list[Any]:
        with psycopg.connect(self._dsn) as connection:
            cursor = connection.execute(sql.encode())
            return cursor.fetchall() if cursor.description else []


@click.command()
@click.option("--kills", "kill_count", type=click.IntRange(1, 100), default=10, show_default=True)
def main(kill_count: int) -> None:
    """Give both consumers the same bookings and the same kills, and count what goes wrong."""
    console = Console(highlight=False)
    try:
        with interrupt_on_termination_signals(), show_progress_spinner(console, "Starting") as say:
            old, new = compare(kill_count, say)
    except ServerFailed as error:
        raise click.ClickException(str(error)) from error
    console.print(f"{_count_bookings(kill_count):,} bookings for {WALLET_COUNT} wallets:")
    console.print(_to_table(old, new))
    if new.doubled or new.lost or new.unheard or new.out_of_order:
        raise click.ClickException("The component has broken a promise.")


def compare(kill_count: int, say: Callable[[str], None]) -> tuple[Result, Result]:
    install_programs(say)
    with ExitStack() as stack:
        folder = stack.enter_context(server_folder("wallet"))
        amqp_url = stack.enter_context(private_rabbitmq(say)).url
        database = PostgreSQLCluster(folder)
        stack.callback(database.stop)
        database.start()
        parameters = pika.URLParameters(amqp_url)
        parameters.heartbeat = 0  # Nobody serves the connection while a consumer works.
        channel = stack.enter_context(pika.BlockingConnection(parameters)).channel()
        channel.confirm_delivery()

        def survive_kills(name: str, programs: Sequence[Sequence[str]]) -> Result:
            environment = _environment(amqp_url, database.create_database(name))
            run = Run(channel, environment, folder / name, _count_bookings(kill_count))
            run.prepare()
            if programs is NEW:
                run_worker_command(environment, "migrate")
            for number in range(1, kill_count + 1):
                say(f"The {name} consumer: kill {number} of {kill_count}")
                run.kill_at(programs, number * BOOKINGS_BETWEEN_KILLS)
            run.finish(programs, run.has_sent_all if programs is NEW else lambda: True)
            return run.judge(kill_count)

        return survive_kills("old", OLD), survive_kills("new", NEW)


def _count_bookings(kill_count: int) -> int:
    return (kill_count + 1) * BOOKINGS_BETWEEN_KILLS


def _environment(amqp_url: str, database_url: str) -> dict[str, str]:
    paths = (ROOT / "examples" / "wallet" / "src", ROOT)
    settings = {
        "AGGREGATES": "wallet.component",
        "AMQP_URL": amqp_url,
        "DATABASE_URL": database_url,
        "DATABASE_SCHEMA": "bookings",
        "PYTHONPATH": os.pathsep.join(map(str, paths)),
    }
    environment = only(settings)
    return {name: value for name, value in environment.items() if not name.endswith("_URL_FILE")}


def _to_table(old: Result, new: Result) -> Table:
    labels = (
        "Kills",
        "Bookings that were doubled",
        "Bookings that were lost",
        "Balances that subscribers missed",
        "Balances that came after a newer one",
        "Balances that came twice in a row",
    )
    table = Table("", "Old consumer", "Component")
    for label, *counts in zip(labels, old, new, strict=True):
        table.add_row(label, *map(str, counts))
    return table


if __name__ == "__main__":
    main()
