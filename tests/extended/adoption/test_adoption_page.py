"""The pages on adoption run an old callback, and then make a handler and an aggregate of it."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import pika
import pytest
from sqlalchemy import make_url, text

from tests.extended.adoption.wallet_service import HANDLER_PAGE, PAGE, SET_UP, write_service
from tests.support import interpreter, pages
from tests.support.foreign import parameters_without_heartbeat
from tests.support.page_reader import Reader, lend_environment, open_reader
from tests.support.postgresql import PostgreSQLServer, connect
from tests.support.project import environment
from tests.support.waiting import hold, wait_for
from tools.packages import in_silence, install_rabbitmq
from tools.rabbitmq import RabbitMQNode
from tools.servers import server_folder
from tools.workers import only

WALLETS = 10
SUBSCRIBER = "statements"  # The page binds it.
OLD_QUEUE = "wallet.bookings"
EXAMPLE = pages.ROOT / "examples" / "wallet"
NOT_FOR_EVERYBODY = ("refusal", "move-tables", "django component", "django test", "django pytest")
DJANGO_MODELS = """
from django.db import models

class Wallet(models.Model):
    balance = models.BigIntegerField()
"""
DJANGO_CONSUMER = """
import json

from django.db import transaction

from wallet.models import Wallet

def on_message(channel, method, properties, body):
    booking = json.loads(body)
    with transaction.atomic():
        wallet = Wallet.objects.select_for_update().get(id=booking["walletId"])
        wallet.balance += booking["cents"]
        wallet.save()
    booked = {"walletId": wallet.id, "balance": wallet.balance}
    channel.basic_publish("bank", "booked", json.dumps(booked))
    channel.basic_ack(method.delivery_tag)
"""
DJANGO_PROGRAM = """
import os

import pika

from wallet.consumer import on_message

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
channel.basic_consume("wallet.bookings", on_message)
channel.start_consuming()
"""
DJANGO_SETTINGS = """
INSTALLED_APPS += ["wallet"]
DATABASES["default"] = {{
    "ENGINE": "django.db.backends.postgresql",
    "NAME": {url.database!r},
    "USER": {url.username!r},
    "PASSWORD": {url.password!r} or "",
    "HOST": {url.host!r},
    "PORT": "{url.port}",
}}
"""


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
def empty_database(postgresql_server: PostgreSQLServer) -> Iterator[str]:
    with postgresql_server.database() as url:
        yield url


@pytest.fixture
def reader(
    tmp_path: Path, node: RabbitMQNode, postgresql_database: str, empty_database: str
) -> Iterator[Reader]:
    """A shell in the folder of the service, which is installed and has wallets."""
    venv = tmp_path / ".venv"
    settings = lend_environment(venv) | {
        "AMQP_URL": node.url,
        "DATABASE_URL": postgresql_database,
        "TEST_DATABASE_URL": empty_database,
    }
    alembic = venv / "bin" / "alembic"
    alembic.write_text(f'#!/bin/sh\nexec "{venv}/bin/python" -m alembic "$@"\n')
    alembic.chmod(0o755)
    write_service(tmp_path / "wallet")
    with open_reader(tmp_path / "wallet", venv, **settings) as shell:
        shell.run(SET_UP)
        add_wallets(postgresql_database, "wallets")
        yield shell


@pytest.fixture
def django_reader(tmp_path: Path, node: RabbitMQNode, postgresql_database: str) -> Iterator[Reader]:
    """The same for a Django project."""
    venv = tmp_path / ".venv"
    with open_reader(tmp_path, venv, **lend_environment(venv), AMQP_URL=node.url) as shell:
        shell.export(PYTHONPATH=str(pages.ROOT), DATABASE_URL=postgresql_database)
        shell.run("python -m django startproject mysite; cd mysite; mkdir wallet")
        (shell.folder / "wallet/__init__.py").touch()
        (shell.folder / "wallet/models.py").write_text(DJANGO_MODELS)
        (shell.folder / "wallet/consumer.py").write_text(DJANGO_CONSUMER)
        with (shell.folder / "mysite/settings.py").open("a") as settings:
            settings.write(DJANGO_SETTINGS.format(url=make_url(postgresql_database)))
        shell.run("python manage.py makemigrations wallet\npython manage.py migrate")
        add_wallets(postgresql_database, "wallet_wallet")
        yield shell


def add_wallets(database_url: str, table: str) -> None:
    wallets = f"SELECT id, 0 FROM generate_series(1, {WALLETS}) AS id"
    with connect(database_url) as connection:
        connection.execute(text(f"INSERT INTO {table} (id, balance) {wallets}"))


def read(database_url: str, query: str) -> list:
    with connect(database_url) as connection:
        return list(map(tuple, connection.execute(text(query))))


@contextmanager
def old_consumer(folder: Path, amqp_url: str, database_url: str, *arguments: str) -> Iterator[None]:
    variables = environment(AMQP_URL=amqp_url, DATABASE_URL=database_url, PYTHONWARNINGS="ignore")
    program = [folder.parent / ".venv" / "bin" / "python", *arguments]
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

    def declare(self) -> None:
        self.channel.queue_declare(OLD_QUEUE, durable=True)
        self.channel.exchange_declare("bank", "topic", durable=True)
        self.channel.queue_declare(SUBSCRIBER, durable=True)
        self.channel.queue_bind(SUBSCRIBER, "bank", "booked")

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
        elif block.argument not in NOT_FOR_EVERYBODY:
            reader.follow([block])
            if "pytest " in block.text:
                assert " passed" in reader.output
    raise AssertionError(f"The page has no example {until!r}.")


def stop_and_check(reader: Reader) -> None:
    reader.stop()
    assert "wallet_bookings" not in reader.run(pages.example(PAGE, "nothing waits"))


def test_senders_and_subscribers_notice_none_of_the_steps(
    reader: Reader, node: RabbitMQNode, postgresql_database: str
) -> None:
    rows = partial(read, postgresql_database)
    start = follow(reader, iter(pages.blocks(PAGE)), "keeps running")
    assert "No new upgrade operations detected" in reader.run("alembic check")
    with pika.BlockingConnection(parameters_without_heartbeat(node.url)) as connection:
        reader.follow([start])  # on a new broker
        outside = Outside(connection.channel())
        outside.book_each_wallet()
        stop_and_check(reader)

        with old_consumer(reader.folder, node.url, postgresql_database, "-m", "wallet.consumer"):
            outside.book_each_wallet()
            reader.follow([start])
            findings = reader.run("python -m worker doctor || true")
            assert "has another consumer" in findings
            assert "wrong" not in findings
            outside.book_each_wallet()
            assert rows("SELECT count(*) FROM bookings.inbox") == [(WALLETS,)]
            hold(0.2)  # for its last acknowledgement
        outside.book_each_wallet()
        assert rows("SELECT count(*) FROM bookings.inbox") == [(2 * WALLETS,)]
        early = json.dumps({"walletId": 99, "cents": 5})
        outside.channel.basic_publish("", OLD_QUEUE, early, pika.BasicProperties(message_id="99"))
        wait_for(lambda: rows("SELECT id FROM bookings.dead_letters"), "the dead letter")
        ((letter_id,),) = rows("SELECT id FROM bookings.dead_letters")
        stop_and_check(reader)

        (reader.folder / "src/wallet/component.py").unlink()
        reader.unset("AGGREGATES")
        reader.export(DATABASE_URL=postgresql_database.replace("+psycopg", "+asyncpg"))
        blocks = iter(pages.blocks(HANDLER_PAGE))
        start = follow(reader, blocks, "keeps running")
        assert "3 passed" in reader.output
        reader.follow([start])
        outside.book_each_wallet()
        rows("INSERT INTO wallets VALUES (99, 0) RETURNING id")
        reader.run(f"bookings dead replay {letter_id}")
        wait_for(lambda: outside.count(SUBSCRIBER), "the replayed booking")
        assert json.loads(outside.take(SUBSCRIBER)[1]) == {"walletId": 99, "balance": 5}
        reader.stop()

        reader.follow([follow(reader, blocks, "check")])
        assert "3 passed" in reader.output
        assert "No new upgrade operations detected" in reader.output
        assert "No migration is needed" in reader.output
        reader.follow([start])
        outside.book_each_wallet()
        assert rows("SELECT DISTINCT balance, version FROM wallets WHERE id < 99") == [(6, 2)]
        assert rows("SELECT id FROM bookings.dead_letters") == rows("TABLE public.inbox") == []
        reader.stop()


def test_a_consumer_of_django_moves_over_and_back(
    django_reader: Reader, node: RabbitMQNode, postgresql_database: str
) -> None:
    reader = django_reader
    (reader.folder / "wallet/component.py").write_text(pages.example(PAGE, "django component"))
    (reader.folder / "wallet/test_callback.py").write_text(pages.example(PAGE, "django test"))
    reader.export(DJANGO_SETTINGS_MODULE="mysite.settings")
    steps = [each for each in pages.blocks(PAGE) if each.language == "sh"]
    steps = [each for each in steps if "TEST_DATABASE_URL" not in each.text]
    blocks = iter(steps)
    assert "1 passed" in reader.run(follow(reader, blocks, "django pytest").text)
    start = follow(reader, blocks, "keeps running")

    program = "manage.py", "shell", "-c", DJANGO_PROGRAM
    old = partial(old_consumer, reader.folder, node.url, postgresql_database, *program)
    with pika.BlockingConnection(parameters_without_heartbeat(node.url)) as connection:
        outside = Outside(connection.channel())
        outside.declare()
        with old():
            outside.book_each_wallet()
            reader.follow([start])
        outside.book_each_wallet()
        stop_and_check(reader)
        with old():
            outside.book_each_wallet()
    assert read(postgresql_database, "SELECT count(*) FROM bookings.inbox") == [(WALLETS,)]


def test_the_example_has_the_files_of_the_page() -> None:
    listings = pages.files(PAGE)
    for path in ("src/wallet/models.py", "src/wallet/consumer.py"):
        listings[path] = pages.example(PAGE, f"finished {path}")
    assert {path: (EXAMPLE / path).read_text() for path in listings} == listings


def test_the_example_passes_its_test(empty_database: str) -> None:
    settings = {"DATABASE_URL": empty_database, "TEST_DATABASE_URL": empty_database}
    result = interpreter.run(["pytest", "-q"], only(settings), EXAMPLE)
    assert "1 passed" in result.stdout, result.stdout + result.stderr
