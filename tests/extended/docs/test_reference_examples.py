"""The examples of the reference run as printed.

The Python listings build on the module of the page about aggregates. `combine` puts them together
as that page tells the reader to, and a test then checks what the listing's page says of it.
"""

import ast
import asyncio
import json
import re
import shlex
import shutil
import subprocess
import sys
from textwrap import indent

import pytest

from examples.run_program import output_of
from tests.support import pages
from tests.support.new_project import NO_SERVER, NewProject
from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tools.prometheus import programs
from worker.console.tokens import read_tokens_file
from worker.settings import read_settings

pytestmark = pytest.mark.slow


def listing(page, name):
    return pages.example(f"reference/{page}.md", name)


def name_of(node):
    return node.targets[0].id if isinstance(node, ast.Assign) else getattr(node, "name", node)


def combine(*listings):
    """Return one module, in which a repeated class keeps its members, and the lists come last."""
    statements = {}
    for node in (node for text in listings for node in ast.parse(text).body):
        if getattr(node, "module", None) == "shop.domain.order":
            continue  # This module has those names itself.
        earlier = statements.pop(name_of(node), None)
        if isinstance(earlier, ast.ClassDef):
            node.body = list({name_of(each): each for each in earlier.body + node.body}.values())
        statements[name_of(node)] = node
    ordered = sorted(statements.values(), key=lambda node: name_of(node) in LISTS)
    return "\n".join(map(ast.unparse, ordered)) + "\n"


LISTS = ("AGGREGATES", "TASK_HANDLERS", "SCHEDULES", "SUBSCRIPTIONS", "REACTIONS")
ORDER = (listing("aggregates", "order"), listing("aggregates", "entry"))
TASK = (*ORDER, listing("tasks", "task"))

# The classes that the pages leave to the reader.
REVIEW = """
from worker import RetryLater, on_give_up

@dataclass(frozen=True, kw_only=True)
class Review(Command):
    order_id: int

class OrderHandler(CommandHandler[Order]):
    @handles(Review)
    def review(self, command):
        return self.unchanged()
"""
RECONCILE = """
from datetime import datetime

@dataclass(frozen=True, kw_only=True)
class Reconcile(Task):
    until: datetime

class Books(TaskHandler):
    @handles(Reconcile)
    def reconcile(self, task):
        pass

TASK_HANDLERS = (Payments, Books)
"""
PARCEL = """
from dataclasses import dataclass
from domain import AggregateRoot, Command, CommandHandler, handles

@dataclass(frozen=True, kw_only=True)
class Pack(Command):
    parcel_id: int

@dataclass
class ParcelDTO:
    id: int
    version: int = 0

class Parcel(AggregateRoot[ParcelDTO]):
    @dataclass(frozen=True)
    class Packed:
        pass

class ParcelHandler(CommandHandler[Parcel]):
    @handles(Pack)
    def pack(self, command):
        return self.saved(Parcel(ParcelDTO(command.parcel_id)), Parcel.Packed())
"""
WITH_PARCEL = """
from shop.domain.parcel import Pack, ParcelHandler

AGGREGATES = (
    Aggregate(name="order", handler=OrderHandler),
    Aggregate(name="parcel", handler=ParcelHandler),
)
"""
WITH_SCHEMA_AND_TABLE = """
AGGREGATES = (Aggregate(name="order", handler=OrderHandler, schemas=(PaySchema,), mapping=MAPPING),)
"""
CHECK_OF_RESPONSE = "        response.raise_for_status()\n"
DEFERRING_TASK = listing("tasks", "task").replace(
    CHECK_OF_RESPONSE, indent(listing("tasks", "retry later"), " " * 8) + CHECK_OF_RESPONSE
)
GIVING_UP = "class Payments(TaskHandler):\n" + indent(listing("tasks", "giving up"), " " * 4)
COROUTINE_WITH_QUERY = """
import asyncio
from worker import AsyncTaskHandler

class Payments(AsyncTaskHandler):
    @handles(Charge)
    async def charge(self, task):
        return Pay(order_id=(await self.read_order(task.order_id)).id)

""" + indent(listing("tasks", "query in a thread"), " " * 4)

# For each topic, its listings and the body of a test.
TOPICS = {
    "aggregates": (
        (*ORDER, listing("aggregates", "value-object")),
        """
        world.handle(Place(order_id=7))
        world.handle(Pay(order_id=7))
        assert world.published[-1].type == "order.Paid"
        world.handle(Pay(order_id=7))
        assert world.error.code == "already-paid"

        class CustomerHandler(CommandHandler[Customer]):
            pass

        assert [event.__name__ for event in CustomerHandler.events] == ["Moved"]
        """,
    ),
    "fields": (
        (*ORDER, listing("fields", "schema"), listing("fields", "table"), WITH_SCHEMA_AND_TABLE),
        """
        wire.send("order.Place", order_id=7)
        (paid,) = wire.send("order.Pay", orderNumber=7)
        assert paid.type == "order.Paid"
        assert set(orders.c.keys()) == {"id", "is_paid", "version"}
        """,
    ),
    "reactions": (
        (*ORDER, WITH_PARCEL, listing("reactions", "reaction")),
        """
        world.handle(Place(order_id=7))
        world.handle(Pay(order_id=7))
        world.advance()
        assert world.published[-1].type == "parcel.Packed"
        """,
    ),
    "listeners": (
        (*ORDER, listing("listeners", "listener")),
        """
        world.handle(Place(order_id=7))
        world.handle(Pay(order_id=7))
        assert [row.order_id for row in world.database.read(payments.select())] == [7]
        """,
    ),
    "tasks": (
        (
            *ORDER,
            DEFERRING_TASK,
            REVIEW,
            listing("tasks", "retries"),
            listing("tasks", "rate limit"),
            GIVING_UP,
        ),
        """
        (payments,) = TASK_HANDLERS
        assert (payments.retry_for, payments.rate_limit.limit) == (timedelta(days=3), 100)

        monkeypatch.setattr(httpx, "post", lambda *_, **__: response)
        response = httpx.Response(429, headers={"Retry-After": "60"})
        world.handle(Place(order_id=7))
        world.run_task(*world.tasks)
        assert not world.tasks

        world.advance(timedelta(seconds=60))
        response = httpx.Response(200, request=httpx.Request("POST", "/"))
        world.run_task(*world.tasks)
        world.advance()
        assert world.view(7).is_paid

        world.handle(Place(order_id=8))
        world.give_up(*world.tasks)
        assert [type(each.command) for each in world.follow_ups] == [Review]
        """,
    ),
    "coroutines": (
        (*TASK, COROUTINE_WITH_QUERY),
        """
        world.handle(Place(order_id=7))
        world.run_task(*world.tasks)
        world.advance()
        assert world.view(7).is_paid
        """,
    ),
    "schedules": (
        (*TASK, RECONCILE, listing("schedules", "schedule")),
        """
        world.run_schedule("nightly")
        assert [type(task) for task in world.tasks] == [Reconcile]
        """,
    ),
    "subscriptions": (
        (*ORDER, listing("subscriptions", "subscription")),
        """
        world.handle(Place(order_id=7))
        world.deliver("payment.Received", {"order_id": "7", "bank": "any"})
        assert world.view(7).is_paid
        """,
    ),
    "envelope": (
        (*ORDER, listing("subscriptions", "envelope")),
        """
        world.handle(Place(order_id=7))
        world.deliver("settled", {}, envelope=Envelope(routing_key="settled.7"))
        assert world.view(7).is_paid
        """,
    ),
}
COMPONENT = """
from pathlib import Path

from shop.domain.order import *

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
"""


def project_with(listings, folder, **variables):
    project = NewProject(folder, **variables)
    module = combine(*listings).replace("https://payments.example", f"http://{NO_SERVER}")
    project.write("shop/domain/order.py", module)
    project.write("shop/domain/parcel.py", PARCEL)
    project.write("shop/component.py", COMPONENT)
    project.run("shop new migration orders")
    return project


@pytest.mark.parametrize("topic", TOPICS)
def test_the_listings_of_a_topic_do_what_its_page_says(topic, tmp_path):
    listings, body = TOPICS[topic]
    project = project_with(listings, tmp_path)
    fixture = "wire" if "wire." in body else "world"
    test = f"from shop.domain.order import *\ndef test_topic({fixture}, monkeypatch):{body}"
    project.write("tests/test_topic.py", test)
    assert "1 passed" in project.run("pytest tests/test_topic.py -k sqlite")


SENDING = """
from sqlalchemy import create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

class Base(DeclarativeBase):
    pass

class Basket(Base):
    __tablename__ = "baskets"
    id: Mapped[int] = mapped_column(primary_key=True)

engine = create_engine({url!r})
Base.metadata.create_all(engine)
session, client = Session(engine), Client()
"""


class Service:
    """The project with the task and the schedule of the reference, running on real servers."""

    def __init__(self, system, folder):
        self.system = system
        urls = {"AMQP_URL": system.amqp_url, "DATABASE_URL": system.database_url}
        # No provider answers, so each charge fails, and is then retried after an hour.
        settings = {**urls, "COMPONENT_NAME": system.name, "RETRY_DELAYS": "3600"}
        self.project = project_with(TOPICS["schedules"][0], folder, **settings)
        self.project.call("shop migrate")
        del system._environment["AGGREGATES"]
        for role in ("consume", "relay", "tasks"):
            system.start(role, module="shop", root=self.project.folder, RETRY_DELAYS="3600")

    def python(self, program):
        self.project.write("program.py", program)
        return self.project.run(f"{shlex.quote(sys.executable)} program.py")

    def run_blocks(self, page, **placeholders):
        """Run the page's commands. `--yes` stands for the reader who confirms."""
        for block in pages.commands(f"reference/{page}.md"):
            asking = r"^(shop (waiting (now|move|cancel)|republish|forget) [^#\n]*)"
            for line in block.splitlines():
                command = re.sub(asking, r"\1 --yes ", line)
                for name, find_value in placeholders.items():
                    if name in line:
                        command = command.replace(name, find_value(block))
                self.project.run(command)

    def first(self, command, key="id"):
        return str(json.loads(self.project.call(f"shop {command} --json"))[0][key])


@pytest.fixture
def service(make_system, sqlite_database, tmp_path):
    return Service(make_system(sqlite_database, PYTHONPATH=str(ROOT)), tmp_path)


def test_the_clients_of_the_reference_send_their_commands(service):
    system = service.system
    program = listing("client", "client")
    assert service.python(program) == ""
    assert service.python(program) == "The order 7 is paid.\n"

    # This component stands in for the other one, and does not know the type.
    remote = listing("client", "remote").replace("kitchen.commands", system.queue)
    assert service.python(remote + "print(outcome.body['code'])") == "unknown-type\n"

    imports = program[: program.index("with Client")]
    sending = listing("incoming-commands", "send").replace("7", "8")
    service.python(imports + SENDING.format(url=system.database_url) + sending)
    wait_for(lambda: system.count("orders", "id = 8"), "the order")
    assert system.count("baskets") == 1


def test_the_commands_of_the_reference_succeed(service):
    system = service.system
    subscriber = system.subscriber()
    wait_for(lambda: system.count("processes", "is_active") == 3, "the processes")
    service.run_blocks("command-line")
    service.project.call("shop send order.Place order_id=8 --wait")
    wait_for(lambda: system.count("retries", "error IS NOT NULL") == 2, "the failed charges")

    def waiting_id(block):
        if "schedules" in block:
            return service.first("waiting schedules")
        return service.first("waiting list --type task.Charge")

    for page in ("tasks", "catalog", "doctor"):
        service.run_blocks(page)
    service.run_blocks("history", **{"billing.orders": lambda _: subscriber.queue})
    system.stop("tasks")  # A running task cannot be moved, and a run that has ended not skipped.
    system.stop("consume")
    service.run_blocks("waiting-commands", ID=waiting_id)
    service.run_blocks("retention")
    assert system.count("audit", "action = 'forget'") == 1


@pytest.mark.parametrize(
    ("page", "name"), [("settings", "servers"), ("security", "allowed senders")]
)
def test_the_settings_of_an_example_are_valid(page, name, monkeypatch):
    unset = read_settings()
    for word in shlex.split(listing(page, name)):
        if word != "export":
            monkeypatch.setenv(*word.split("=", 1))
    assert read_settings() != unset


def test_the_file_of_tokens_is_read(tmp_path):
    path = tmp_path / "tokens"
    path.write_text(listing("console-access", "tokens"))
    assert [token.name for token in read_tokens_file(str(path))] == ["ann", "audit"]


@pytest.mark.server
def test_prometheus_accepts_the_configuration(tmp_path):
    (tmp_path / "prometheus.yml").write_text(listing("metrics", "scraping"))
    shutil.copy(ROOT / "deploy/prometheus/rules.yml", tmp_path)
    _, promtool = programs()
    subprocess.run([promtool, "check", "config", tmp_path / "prometheus.yml"], check=True)


@pytest.mark.parametrize("turns", [2, 100], ids=["while it starts", "while it runs"])
def test_a_cancelled_coroutine_ends_its_program_and_the_children_of_that(tmp_path, turns):
    script = f"cd {tmp_path}; (touch begun; sleep 20; touch survived); true"

    async def cancel_program():
        attempt = asyncio.create_task(output_of("sh", "-c", script))
        for _ in range(turns):
            await asyncio.sleep(0)
        wait_for((tmp_path / "begun").exists, "the child")  # The loop stands still meanwhile.
        attempt.cancel()
        await attempt

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(cancel_program())
    assert not (tmp_path / "survived").exists()
    assert asyncio.run(output_of("echo", "done")) == b"done\n"
