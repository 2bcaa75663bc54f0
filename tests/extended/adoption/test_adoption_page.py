"""The page on adoption replaces a hand-written consumer, and then makes an aggregate."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pika
import pytest
from sqlalchemy import text

from tests.extended.adoption.wallet_service import PAGE, SET_UP, write_service
from tests.support import pages
from tests.support.foreign import parameters_without_heartbeat
from tests.support.page_reader import Reader, lend_environment, open_reader
from tests.support.postgresql import connect
from tests.support.project import environment
from tests.support.waiting import hold, wait_for
from tools.packages import in_silence, install_rabbitmq
from tools.rabbitmq import RabbitMQNode
from tools.servers import server_folder

WALLETS = 10
SUBSCRIBER = "statements"  # The page binds it.
OLD_QUEUE = "wallet.bookings"
EXAMPLE = pages.ROOT / "examples" / "wallet"


@pytest.fixture
def node() -> Iterator[RabbitMQNode]:
    install_rabbitmq(in_silence)
    with server_folder("adoption") as folder:
        broker = RabbitMQNode(folder)
        try:
            broker.start()
            yield broker
        finally:
            broker.stop()


@pytest.fixture
def reader(tmp_path: Path, node: RabbitMQNode, postgresql_database: str) -> Iterator[Reader]:
    """A shell in the folder of the service, which is installed and has wallets."""
    venv = tmp_path / ".venv"
    settings = lend_environment(venv) | {
        "AMQP_URL": node.url,
        "DATABASE_URL": postgresql_database.replace("+psycopg", "+asyncpg"),
    }
    alembic = venv / "bin" / "alembic"
    alembic.write_text(f'#!/bin/sh\nexec "{venv}/bin/python" -m alembic "$@"\n')
    alembic.chmod(0o755)
    write_service(tmp_path / "wallet")
    with open_reader(tmp_path / "wallet", venv, **settings) as shell:
        shell.run(SET_UP)
        wallets = f"SELECT id, 0 FROM generate_series(1, {WALLETS}) AS id"
        with connect(postgresql_database) as connection:
            connection.execute(text(f"INSERT INTO wallets (id, balance) {wallets}"))
        yield shell


@contextmanager
def old_consumer(folder: Path, amqp_url: str, database_url: str) -> Iterator[None]:
    variables = environment(AMQP_URL=amqp_url, DATABASE_URL=database_url, PYTHONWARNINGS="ignore")
    program = [folder.parent / ".venv" / "bin" / "python", "-m", "wallet.consumer"]
    with subprocess.Popen(program, cwd=folder, env=variables) as process:
        try:
            yield
        finally:
            process.terminate()


class Outside:
    """The sender and the subscriber, which never change."""

    def __init__(self, channel) -> None:
        self.channel = channel
        self.round_count = 0

    def book_each_wallet(self) -> None:
        self.round_count += 1
        for wallet in range(1, WALLETS + 1):
            properties = pika.BasicProperties(message_id=f"{wallet}/{self.round_count}")
            body = json.dumps({"walletId": wallet, "cents": 1})
            self.channel.basic_publish("", OLD_QUEUE, body, properties)
        wait_for(lambda: self.count(SUBSCRIBER) == WALLETS, "the new balances", 60)
        heard = [json.loads(self.take(SUBSCRIBER)[1]) for _ in range(WALLETS)]
        assert sorted(heard, key=lambda each: each["walletId"]) == [
            {"walletId": wallet, "balance": self.round_count} for wallet in range(1, WALLETS + 1)
        ]

    def count(self, queue: str) -> int:
        return self.channel.queue_declare(queue, passive=True).method.message_count

    def take(self, queue: str):
        return self.channel.basic_get(queue, auto_ack=True)[1:]


def follow(reader: Reader, blocks: Iterator[pages.Block], until: str) -> pages.Block:
    """Follow the page up to the example of this name, and return that."""
    for block in blocks:
        if block.argument == until:
            return block
        if block.argument == "settings":
            reader.export(**dict([block.text.removeprefix("export ").strip().split("=")]))
        elif block.argument not in ("refusal", "move-tables"):  # These are not for everybody.
            reader.follow([block])
            if "pytest tests" in block.text:
                assert "3 passed" in reader.output
    raise AssertionError(f"The page has no example {until!r}.")


def test_senders_and_subscribers_notice_neither_the_cut_over_nor_the_aggregate(
    reader: Reader, node: RabbitMQNode, postgresql_database: str
) -> None:
    def rows(query: str) -> list:
        with connect(postgresql_database) as connection:
            return list(map(tuple, connection.execute(text(query))))

    blocks = iter(pages.blocks(PAGE))
    start = follow(reader, blocks, "keeps running")
    with pika.BlockingConnection(parameters_without_heartbeat(node.url)) as connection:
        reader.follow([start])  # on a new broker
        outside = Outside(connection.channel())
        outside.book_each_wallet()
        reader.stop()
        assert "No publication waits" in reader.run("bookings doctor --all || true")

        with old_consumer(reader.folder, node.url, postgresql_database):
            outside.book_each_wallet()
            reader.follow([start])
            findings = reader.run("bookings doctor || true")
            assert "has another consumer" in findings
            assert "wrong" not in findings
            outside.book_each_wallet()
            assert rows("SELECT count(*) FROM bookings.inbox") == [(WALLETS,)]
            hold(0.2)  # for its last acknowledgement
        outside.book_each_wallet()
        assert rows("SELECT count(*) FROM bookings.inbox") == [(2 * WALLETS,)]
        reader.stop()

        reader.follow([follow(reader, blocks, "check")])
        assert "3 passed" in reader.output
        assert "No new upgrade operations detected" in reader.output
        assert "No migration is needed" in reader.output
        reader.follow([start])
        outside.book_each_wallet()
        assert rows("SELECT DISTINCT balance, version FROM wallets") == [(5, 2)]
        assert rows("SELECT id FROM bookings.dead_letters") == rows("TABLE public.inbox") == []
        reader.stop()


def test_the_example_has_the_files_of_the_page() -> None:
    listings = pages.files(PAGE)
    del listings["migrations/versions/version_trigger.py"]
    for path in ("src/wallet/models.py", "src/wallet/consumer.py"):
        listings[path] = pages.example(PAGE, f"finished {path}")
    assert {path: (EXAMPLE / path).read_text() for path in listings} == listings
