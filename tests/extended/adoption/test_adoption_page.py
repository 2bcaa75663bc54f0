"""The page on adoption replaces a hand-written consumer while its messages keep arriving."""

import json
import shlex
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from decimal import Decimal
from pathlib import Path
from threading import Event
from time import sleep

import pika
import pytest
from sqlalchemy import text

from tests.extended.adoption.wallet_service import PAGE, SET_UP, write_service
from tests.support import pages
from tests.support.foreign import Sender
from tests.support.page_reader import Reader, lend_environment, open_reader
from tests.support.postgresql import connect
from tests.support.project import environment
from tests.support.waiting import wait_for
from tools.packages import in_silence, install_rabbitmq
from tools.rabbitmq import RabbitMQNode
from tools.servers import server_folder

MESSAGES = 1000
WALLETS = 10
OLD_QUEUE = "wallet.bookings"
COPIES = "copies"


@pytest.fixture
def node() -> Iterator[RabbitMQNode]:
    install_rabbitmq(in_silence)
    with server_folder("shovel") as folder:
        broker = RabbitMQNode(folder, plugins=["rabbitmq_shovel"])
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
        wallets = f"SELECT id, 'Ann', 100 FROM generate_series(1, {WALLETS}) AS id"
        with connect(postgresql_database) as connection:
            connection.execute(text(f"INSERT INTO wallets (id, owner, balance) {wallets}"))
        yield shell


@contextmanager
def old_consumer(folder: Path, amqp_url: str, database_url: str) -> Iterator[subprocess.Popen]:
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        connection.channel().queue_declare(OLD_QUEUE, durable=True)
    variables = environment(AMQP_URL=amqp_url, DATABASE_URL=database_url, PYTHONWARNINGS="")
    program = folder.parent / ".venv" / "bin" / "wallet-consumer"
    with subprocess.Popen([program], cwd=folder, env=variables) as process:
        try:
            yield process
        finally:
            process.kill()


def send_bookings(amqp_url: str, is_cut_over: Event) -> None:
    """Send slowly until the old consumer is dead, so that the cutover is in the midst of them."""
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for number in range(MESSAGES):
            body = json.dumps({"wallet_id": number % WALLETS + 1, "amount": "0.25"})
            properties = pika.BasicProperties(message_id=f"m{number}", delivery_mode=2)
            properties.priority = 0 if number % 2 else None
            channel.basic_publish("", OLD_QUEUE, body, properties, mandatory=True)
            sleep(0 if is_cut_over.is_set() else 0.05)


def copy_shovelled_messages(amqp_url: str) -> None:
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.queue_declare(COPIES, durable=True)
        channel.queue_bind(COPIES, "wallet.adopted")


def priorities_of_copies(amqp_url: str, count: int) -> set[int | None]:
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        return {channel.basic_get(COPIES)[1].priority for _ in range(count)}


def rabbitmqctl(node: RabbitMQNode, example: str) -> str:
    _, *arguments = shlex.split(pages.example(PAGE, example))
    return node.ctl(*arguments)


def follow_page_until_shovel(reader: Reader, node: RabbitMQNode) -> None:
    for block in pages.blocks(PAGE):
        if block.argument == "settings":
            reader.export(**dict([block.text.removeprefix("export ").strip().split("=")]))
        elif block.argument == "binding":
            assert "wallet.adopted\tbookings.subscriptions" in rabbitmqctl(node, "binding")
            return
        else:
            reader.follow([block])
            if "pytest tests" in block.text:
                assert "1 passed, 2 skipped" in reader.output


def test_each_message_is_booked_once_although_the_old_consumer_is_killed(
    reader: Reader, node: RabbitMQNode, postgresql_database: str
) -> None:
    def rows(query: str) -> list:
        with connect(postgresql_database) as connection:
            return list(map(tuple, connection.execute(text(query))))

    def count(source: str) -> int:
        return rows(f"SELECT count(*) FROM {source}")[0][0]

    follow_page_until_shovel(reader, node)
    copy_shovelled_messages(node.url)
    is_cut_over = Event()
    with (
        old_consumer(reader.folder, node.url, postgresql_database) as old,
        ThreadPoolExecutor() as threads,
    ):
        sending = threads.submit(send_bookings, node.url, is_cut_over)
        try:
            wait_for(lambda: count("public.bookings") >= 20, "bookings of the old consumer")
            rabbitmqctl(node, "shovel")
            wait_for(lambda: count("bookings.inbox") >= 20, "bookings of the component")
            (reader.folder / "die").touch()
            assert old.wait(30) == -signal.SIGKILL
            assert count("public.bookings") < MESSAGES
        finally:
            is_cut_over.set()
        sending.result()

    wait_for(lambda: count("public.bookings") == MESSAGES, "all bookings")
    unchanged = "bookings.inbox WHERE outcome ->> 'type' = 'CommandAccepted'"
    wait_for(lambda: count(unchanged) == 1, "the message that was booked and not acknowledged")
    each = MESSAGES // WALLETS
    assert rows("SELECT DISTINCT balance, version FROM wallets") == [
        (100 + each * Decimal("0.25"), 1 + each)
    ]
    assert count("bookings.dead_letters") == count("bookings.retries") == 0
    assert priorities_of_copies(node.url, 20) == {4}
    assert count("public.audit") == count("public.inbox") == 0

    with closing(Sender(node.url, OLD_QUEUE)) as sender:
        sender.send_raw(b'{"wallet_id": 3, "amount": "-500"}', message_id="overdraft")
    wait_for((reader.folder / "warned-3").exists, "the application's function")

    checks = reader.run(pages.example(PAGE, "check"))
    assert "No new upgrade operations detected" in checks
    assert "No migration is needed" in checks
    reader.run('alembic revision --autogenerate -m "nothing"')
    (draft,) = (reader.folder / "migrations" / "versions").glob("*_nothing.py")
    assert "op." not in draft.read_text()
