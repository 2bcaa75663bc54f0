"""The examples of the reference run as printed.

Each Python listing adds to the module on the page about aggregates. A test appends the listings to
that module, with the classes that they only name, and checks what their page says of them.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
from textwrap import indent
from uuid import uuid4

import pytest

from tests.support import pages
from tests.support.foreign import SentCommand, cancel
from tests.support.new_project import NewProject
from tests.support.project import ROOT
from tests.support.waiting import wait_for
from tools.prometheus import programs
from worker.console.tokens import read_tokens_file
from worker.settings import read_settings

pytestmark = pytest.mark.slow


def listing(page, name):
    """Return a listing. If it shows the changed methods of the handler, it inherits the others."""
    text = pages.example(f"reference/{page}.md", name)
    if page != "aggregates":
        text = text.replace("OrderHandler(CommandHandler[Order])", "OrderHandler(OrderHandler)")
    return f"\n{text}\n"


# A module can have only one entry for the order, which must come after the handler's changes.
ORDER, ENTRY = re.split(r"(?=\nAGGREGATES = )", listing("aggregates", "order"))
EXPIRED_EVENT = """
    @dataclass(frozen=True)
    class Expired:
        pass

    def pay(self)"""
SETTINGS = """
from datetime import timedelta
from worker import RetryLater, TeamSettings, on_give_up

@dataclass(frozen=True, kw_only=True)
class ShopSettings(TeamSettings):
    payments_url: str = "http://127.0.0.1:1"

def read_team_settings(env):
    return ShopSettings()
"""
REVIEW = """
@dataclass(frozen=True, kw_only=True)
class Review(Command):
    order_id: int

class OrderHandler(OrderHandler):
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

TASK_HANDLERS = (*TASK_HANDLERS, Books)
"""
PARCEL = """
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
RENAME = """
@dataclass(frozen=True, kw_only=True)
class Rename(Command):
    order_id: int
    owner: str

class OrderHandler(OrderHandler):
    @handles(Rename)
    def rename(self, command):
        assert command.owner == "Ann"
        return self.unchanged()
"""
TASK = ORDER + SETTINGS + listing("tasks", "task")
SCHEDULE = TASK + ENTRY + RECONCILE + listing("schedules", "schedule")
GIVING_UP = indent(listing("tasks", "giving up"), " " * 4)
RETRY_LATER = indent(listing("tasks", "retry later"), " " * 8)

# For each topic, its module and the body of a test with `world` and `wire`.
TOPICS = {
    "aggregates": (
        ORDER + ENTRY + listing("aggregates", "value-object"),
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
        ORDER
        + RENAME
        + listing("fields", "schema")
        + listing("fields", "table")
        + "AGGREGATES = (Aggregate("
        + 'name="order", handler=OrderHandler, schemas=(RenameSchema,), mapping=MAPPING),)',
        """
        (accepted,) = wire.send("order.Rename", order_id=7, ownerName="Ann")
        assert accepted.type == "CommandAccepted"
        assert set(orders.c.keys()) == {"id", "is_paid", "version"}
        """,
    ),
    "follow-ups": (
        ORDER.replace("\n    def pay(self)", EXPIRED_EVENT, 1)
        + listing("follow-ups", "deadline")
        + ENTRY,
        """
        for command in (Place(order_id=7), Place(order_id=8), Pay(order_id=7)):
            world.handle(command)
        world.advance(timedelta(minutes=30))
        (expired,) = world.published[3:]
        assert (expired.type, expired.body["order_id"]) == ("order.Expired", 8)
        """,
    ),
    "reactions": (
        ORDER
        + ENTRY
        + "from shop.domain.parcel import Pack, ParcelHandler\n"
        + 'AGGREGATES += (Aggregate(name="parcel", handler=ParcelHandler),)\n'
        + listing("reactions", "reaction"),
        """
        world.handle(Place(order_id=7))
        world.handle(Pay(order_id=7))
        world.advance()
        assert world.published[-1].type == "parcel.Packed"
        """,
    ),
    "listeners": (
        ORDER + listing("listeners", "listener"),
        """
        world.handle(Place(order_id=7))
        world.handle(Pay(order_id=7))
        assert [row.order_id for row in world.database.read(payments.select())] == [7]
        """,
    ),
    "tasks": (
        TASK
        + REVIEW
        + listing("tasks", "retries")
        + listing("tasks", "rate limit")
        + f"class AllPayments(PatientPayments, PolitePayments):\n{GIVING_UP}"
        + "    @handles(Charge)\n    def charge(self, task):\n"
        + f"        response = RESPONSES[0]\n{RETRY_LATER}        return super().charge(task)\n"
        + "RESPONSES = []\nTASK_HANDLERS = (AllPayments,)\n"
        + ENTRY,
        """
        monkeypatch.setattr(httpx, "post", lambda *_, **__: RESPONSES[0])
        request = httpx.Request("POST", "http://provider")
        RESPONSES[:] = [httpx.Response(429, headers={"Retry-After": "60"})]
        world.handle(Place(order_id=7))
        world.run_task(*world.tasks)
        assert not world.tasks

        world.advance(timedelta(seconds=60))
        RESPONSES[:] = [httpx.Response(200, request=request)]
        world.run_task(*world.tasks)
        world.advance()
        assert world.view(7).is_paid

        world.handle(Place(order_id=8))
        world.give_up(*world.tasks)
        assert [type(each.command) for each in world.follow_ups] == [Review]
        """,
    ),
    "schedules": (
        SCHEDULE,
        """
        world.run_schedule("nightly")
        assert [type(task) for task in world.tasks] == [Reconcile]
        """,
    ),
    "subscriptions": (
        ORDER
        + ENTRY
        + listing("subscriptions", "subscription")
        + "FIRST = SUBSCRIPTIONS\n"
        + listing("subscriptions", "envelope")
        + "SUBSCRIPTIONS += FIRST\n",
        """
        world.handle(Place(order_id=7))
        world.handle(Place(order_id=8))
        world.deliver("payment.Received", {"order_id": "7", "bank": "any"})
        world.deliver("settled", {}, envelope=Envelope(routing_key="settled.8"))
        assert [world.view(7).is_paid, world.view(8).is_paid] == [True, True]
        """,
    ),
}
COMPONENT = """
from pathlib import Path

from shop.domain.order import *

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
"""
PARCEL_IMPORTS = ORDER[: ORDER.index("@dataclass")]


def project_with(module, folder, **variables):
    project = NewProject(folder, **variables)
    project.write("shop/domain/order.py", module)
    project.write("shop/domain/parcel.py", PARCEL_IMPORTS + PARCEL)
    project.write("shop/component.py", COMPONENT)
    project.run("shop new migration orders")
    return project


@pytest.mark.parametrize("topic", TOPICS)
def test_the_listings_of_a_topic_do_what_its_page_says(topic, tmp_path):
    module, body = TOPICS[topic]
    project = project_with(module, tmp_path)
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
        self.project = project_with(SCHEDULE, folder, **settings)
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
            asking = r"^(shop (waiting (now|move|cancel)|dead replay|republish|forget) [^#\n]*)"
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


def test_the_commands_for_dead_letters_succeed(service):
    system = service.system
    for order_id in (7, 8):
        body = {"command_id": str(uuid4()), "order_id": order_id}
        dated = SentCommand("order.Place", body, {"headers": {"x-delay": 3_600_000}})
        system.sender().send([dated, cancel(dated)])
    wait_for(lambda: system.count("dead_letters") == 2, "the dead letters")
    service.run_blocks(
        "dead-letters",
        **{"17": lambda _: service.first("dead list")},
        GROUP=lambda _: service.first("dead groups"),
    )
    wait_for(lambda: system.count("orders") == 2, "the replayed commands")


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
