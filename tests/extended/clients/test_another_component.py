"""The shop of the recipe `ask-another-component` asks a kitchen, while processes die.

The task process always has the user of the broker that docs/reference/security.md gives it.
"""

import json
import re
import shlex
import signal
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import UUID

import pika
import pytest

from persistence.engine.database import Database
from tests.sample import kitchen as kitchen_sample
from tests.support import pages, recipes
from tests.support.doctor import ManagedBroker
from tests.support.errands import LONG_AGO
from tests.support.new_project import NewProject
from tests.support.project import ROOT
from tests.support.samples import command
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for

pytestmark = pytest.mark.server

RECIPE = "ask-another-component"
TASK_USER = "component_tasks"
TASK_PASSWORD = "s3cret"
PATIENT_SECONDS = 25  # for a call that no test wants to time out
SUBSCRIPTION = """
from dataclasses import dataclass

from worker import Subscription

from shop.domain.meal import Order


@dataclass(frozen=True, kw_only=True)
class Seated:
    table: int


def seated(event: Seated) -> Order:
    return Order(meal_id=event.table, dish="pizza")


SUBSCRIPTIONS = (Subscription("amq.topic", "guest.Seated", seated),)
"""
SECOND_TASK = """

@dataclass(frozen=True, kw_only=True)
class AskKitchen2(Task):
    meal_id: int
    dish: str
"""


class Shop:
    """The project of the recipe, with a running consumer and relay."""

    def __init__(self, system: System, kitchen_queue: str, files: dict[str, str]) -> None:
        self.system = system
        self._kitchen_queue = kitchen_queue
        self._project = NewProject(
            system.folder, DATABASE_URL=system.database_url, AMQP_URL=system.amqp_url
        )
        self.install(files)
        self._project.call("shop new migration meals", "shop migrate")
        self._subscriber = system.subscriber()
        self.start("consume")
        self.start("relay")

    def install(self, files: dict[str, str]) -> None:
        """Write the files for the processes that start from now on."""
        self._handler = files["shop/kitchen.py"]
        for path, text in files.items():
            self._project.write(path, text)

    def start(self, role: str, **settings: str) -> Process:
        return self.system.start(role, module="shop", root=self._project.folder, **settings)

    def start_tasks(self, call_timeout: int = PATIENT_SECONDS, **settings: str) -> Process:
        handler = self._handler.replace("kitchen.commands", self._kitchen_queue)
        handler = handler.replace("timeout=10", f"timeout={call_timeout}")
        # The consumer may be importing the file.
        self._project.write("shop/kitchen.new", handler)
        folder = self._project.folder / "shop"
        (folder / "kitchen.new").replace(folder / "kitchen.py")
        url = self.system.amqp_url.replace("guest:guest", f"{TASK_USER}:{TASK_PASSWORD}")
        return self.start("tasks", **{"AMQP_URL": url, **settings})

    def order(self, dish: str, meal_id: int = 7) -> None:
        order = command("meal.Order", meal_id=meal_id, dish=dish)
        order.properties["headers"] = {"user-id": "ann-lee"}
        self.system.sender().send([order])

    def meals(self) -> list[tuple[object, ...]]:
        return self.system.query("SELECT state, version FROM meals ORDER BY id")

    def task_id(self) -> UUID:
        ((task_id,),) = self.system.query("SELECT command_id FROM retries")
        return UUID(str(task_id))

    def count_listed(self, group: str) -> int:
        """Count the tasks of the recipe's class that `waiting list` or `dead list` prints."""
        arguments = group, "list", "--type", "task.AskKitchen", "--json"
        return len(json.loads(self.system.call(*arguments, root=self._project.folder)))

    def wait_for_answers(self, count: int = 1) -> None:
        wait_for(lambda: self.system.count("meals", "state <> 'ordered'") == count, "the answers")
        wait_for(lambda: not self.system.count("retries"), "the end of all waiting commands")

    def wait_for_timeout(self, words: str) -> None:
        has_timed_out = f"error LIKE 'TimeoutError%{words}%'"
        wait_for(lambda: self.system.count("retries", has_timed_out), "a timeout of the call")

    def replay_the_task(self) -> None:
        ((letter_id,),) = self.system.query("SELECT id FROM dead_letters")
        self.system.call("dead", "replay", str(letter_id), root=self._project.folder)


@pytest.fixture(scope="module")
def broker_url(shared_managed_broker: ManagedBroker) -> str:
    _, *grant = shlex.split(pages.example("reference/security.md", "task-permissions"))
    shared_managed_broker.put(f"users/{TASK_USER}", {"password": TASK_PASSWORD, "tags": ""})
    shared_managed_broker.node.ctl(*grant)
    return shared_managed_broker.node.url


@pytest.fixture
def kitchen(broker_url: str, migrated_postgresql_url: str, tmp_path: Path) -> Iterator[System]:
    """The other component, without running processes."""
    with Database(migrated_postgresql_url) as database:
        kitchen_sample.make_table(database.engine)
    settings = {"AGGREGATES": kitchen_sample.__name__, "ALLOWED_SENDERS": f"*={TASK_USER}"}
    with running_system(broker_url, migrated_postgresql_url, tmp_path, **settings) as system:
        yield system


@contextmanager
def running_shop(
    kitchen: System, name: str, database_url: str, files: dict[str, str]
) -> Iterator[Shop]:
    folder = kitchen.folder / name
    folder.mkdir()
    settings = {"AGGREGATES": "shop.component", "PYTHONPATH": str(ROOT), "RETRY_DELAYS": "0"}
    with running_system(kitchen.amqp_url, database_url, folder, **settings) as system:
        yield Shop(system, kitchen.queue, files)
    system.delete_queue(f"{system.name}.subscriptions")


@pytest.fixture
def shop(kitchen: System, postgresql_database: str) -> Iterator[Shop]:
    with running_shop(kitchen, "shop", postgresql_database, recipes.files(RECIPE)) as shop:
        yield shop


def files_of_a_subscriber(name: str) -> dict[str, str]:
    """Return the recipe's files with a subscription, for a project of this name."""
    files = recipes.files(RECIPE)
    files["shop/component.py"] += f"\nNAME = {name!r}\n"
    files["shop/component.py"] += SUBSCRIPTION
    return files


def files_with_the_bare_id() -> dict[str, str]:
    files = recipes.files(RECIPE)
    named_id = 'uuid5(task.command_id, "shop.create-ticket")'
    assert named_id in files["shop/kitchen.py"]
    files["shop/kitchen.py"] = files["shop/kitchen.py"].replace(named_id, "task.command_id")
    return files


def files_with_a_second_task() -> dict[str, str]:
    """Return the release after `files_with_the_bare_id`, with a new class for the new key."""
    files = files_with_the_bare_id()
    domain = files["shop/domain/meal.py"].replace("then(AskKitchen(", "then(AskKitchen2(")
    files["shop/domain/meal.py"] = domain + SECOND_TASK
    _, method = recipes.files(RECIPE)["shop/kitchen.py"].split("class Kitchen(TaskHandler):")
    method = method.replace("AskKitchen", "AskKitchen2").replace("def ask", "def ask2")
    handler = files["shop/kitchen.py"].replace("AskKitchen, ", "AskKitchen, AskKitchen2, ")
    files["shop/kitchen.py"] = handler + method
    return files


def seat_a_guest(amqp_url: str) -> None:
    properties = pika.BasicProperties(
        message_id="seated-7", correlation_id="visit-7", headers={"user-id": "ann-lee"}
    )
    with pika.BlockingConnection(pika.URLParameters(amqp_url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("amq.topic", "guest.Seated", json.dumps({"table": 7}), properties)


def run_until_killed(system: System, role: str, point: str) -> None:
    mark = system.folder / f"killed {role}"
    process = system.start(
        role, module="tests.support.kill_points", KILL_POINT=point, KILL_AT="1", KILL_MARK=str(mark)
    )
    assert process.wait() == -signal.SIGKILL, process.log()
    assert mark.read_text() == point


def unsent_replies(system: System) -> int:
    return system.count("outbox", "reply_to IS NOT NULL")


def assert_cooked_and_accepted_once(kitchen: System, shop: Shop) -> None:
    assert shop.meals() == [("accepted", 2)]
    assert kitchen.query("SELECT id, dish, version FROM tickets") == [(7, "soup", 1)]
    assert kitchen.query("SELECT status FROM inbox") == [("applied",)]
    assert kitchen.count("dead_letters") == shop.system.count("dead_letters") == 0


def test_the_kitchen_is_killed_between_its_commit_and_its_reply(
    kitchen: System, shop: Shop
) -> None:
    tasks = shop.start_tasks(call_timeout=1)
    shop.order("soup")

    run_until_killed(kitchen, "consume", "after commit before ack")
    run_until_killed(kitchen, "relay", "relay after read")
    assert kitchen.count("tickets") == 1
    assert unsent_replies(kitchen) >= 1
    shop.wait_for_timeout("no outcome has arrived")
    wait_for(lambda: kitchen.waiting() > unsent_replies(kitchen), "the command of another attempt")
    assert shop.meals() == [("ordered", 1)]

    kitchen.work()
    shop.wait_for_answers()
    wait_for(lambda: kitchen.waiting() == 0, "the kitchen's taking of all repeats")
    kitchen.stop("consume")
    assert tasks.stop() == 0
    assert_cooked_and_accepted_once(kitchen, shop)


@pytest.mark.long
def test_the_task_process_is_killed_after_the_kitchen_has_committed(
    kitchen: System, shop: Shop
) -> None:
    kitchen.start("consume")
    killed = shop.start_tasks()
    shop.order("soup")
    wait_for(lambda: unsent_replies(kitchen), "the kitchen's commit")

    killed.signal(signal.SIGKILL)
    assert killed.wait() == -signal.SIGKILL
    kitchen.start("relay")
    wait_for(lambda: not kitchen.count("outbox"), "the reply that nobody receives")
    assert kitchen.count("tickets") == 1
    assert shop.meals() == [("ordered", 1)]
    assert shop.system.count("retries", "task_lease IS NOT NULL") == 1

    shop.system.execute(f"UPDATE retries SET task_due_at = {LONG_AGO}")  # The lease ends.
    shop.start_tasks()
    shop.wait_for_answers()
    assert_cooked_and_accepted_once(kitchen, shop)


def test_two_components_ask_for_the_same_event_and_each_command_is_applied_once(
    kitchen: System, postgresql_database: str, tmp_path: Path
) -> None:
    subscriber = kitchen.subscriber()
    sqlite_url = f"sqlite:///{tmp_path / 'cafe.db'}"
    with (
        running_shop(kitchen, "shop", postgresql_database, files_of_a_subscriber("shop")) as shop,
        running_shop(kitchen, "cafe", sqlite_url, files_of_a_subscriber("cafe")) as cafe,
    ):
        askers = shop, cafe
        queues = [f"{each.system.name}.subscriptions" for each in askers]
        wait_for(lambda: all(map(kitchen.has_consumer, queues)), "both subscriptions")
        seat_a_guest(kitchen.amqp_url)
        task_processes = [each.start_tasks() for each in askers]
        wait_for(lambda: kitchen.waiting() >= 2, "both commands")
        assert shop.task_id() != cafe.task_id()

        run_until_killed(kitchen, "consume", "after commit before ack")
        kitchen.start("consume")
        wait_for(lambda: unsent_replies(kitchen) > 2, "the reply to a redelivered command")
        for asker, process in zip(askers, task_processes, strict=True):
            process.signal(signal.SIGKILL)
            assert process.wait() == -signal.SIGKILL
            assert asker.meals() == [("ordered", 1)]
            asker.system.execute(f"UPDATE retries SET task_due_at = {LONG_AGO}")  # The lease ends.
            asker.start_tasks()
        kitchen.start("relay")
        for asker in askers:
            asker.wait_for_answers()
            assert asker.meals() == [("accepted", 2)]

    assert kitchen.query("SELECT id, version FROM tickets") == [(7, 2)]
    assert kitchen.query("SELECT status FROM inbox") == [("applied",)] * 2
    assert kitchen.call("history", "ticket", "7").count("ann-lee") == 2
    wait_for(lambda: subscriber.of_type("ticket.Extended"), "the second event")
    assert {event.properties.correlation_id for event in subscriber.all()} == {"visit-7"}


def test_a_second_class_of_task_switches_the_key_while_tasks_wait(
    kitchen: System, postgresql_database: str
) -> None:
    dead, retried, new = 1, 2, 3
    old_files = files_with_the_bare_id()
    # The new release also begins to pass on the context.
    old_files["shop/kitchen.py"] = re.sub(r".*self\.context.*\n", "", old_files["shop/kitchen.py"])
    with running_shop(kitchen, "shop", postgresql_database, old_files) as shop:
        kitchen.work(OVEN="broken", MAX_ATTEMPTS="1")
        old_tasks = shop.start_tasks(call_timeout=1)
        shop.order("pizza", dead)
        wait_for(lambda: shop.system.count("dead_letters"), "the dead task")
        kitchen.stop("consume")
        kitchen.stop("relay")
        kitchen.start("consume")
        kitchen.replay_the_dead_letter()
        shop.order("pizza", retried)
        wait_for(lambda: kitchen.count("tickets") == 2, "the use of both old keys")

        shop.system.stop("consume")
        shop.install(files_with_a_second_task())
        shop.start("consume")
        shop.order("pizza", new)
        wait_for(lambda: shop.system.count("meals") == 3, "the task of the new release")
        reply_count = unsent_replies(kitchen)
        wait_for(lambda: unsent_replies(kitchen) > reply_count + 1, "attempts of the old release")
        assert old_tasks.stop() == 0
        assert kitchen.count("tickets") == 2
        assert shop.count_listed("waiting") == shop.count_listed("dead") == 1

        kitchen.start("relay")
        shop.start_tasks()
        shop.replay_the_task()
        shop.wait_for_answers(3)
        assert shop.meals() == [("accepted", 2)] * 3

    assert kitchen.query("SELECT version FROM tickets") == [(1,)] * 3


def test_each_task_gets_its_own_answer_and_the_process_stops_cleanly(
    kitchen: System, shop: Shop
) -> None:
    kitchen.work()
    tasks = shop.start_tasks()
    for meal_id, dish in enumerate(["soup", "lobster"] * 10):
        shop.order(dish, meal_id)

    shop.wait_for_answers(20)
    assert shop.meals() == [("accepted", 2), ("refused", 2)] * 10
    assert tasks.stop() == 0
    assert tasks.complaints() == 0, tasks.log()


def test_a_replayed_task_gets_the_outcome_of_the_kitchens_replay(
    kitchen: System, shop: Shop
) -> None:
    kitchen.work(OVEN="broken", MAX_ATTEMPTS="1")
    shop.start_tasks()
    shop.order("soup")
    wait_for(lambda: shop.system.count("dead_letters", "kind = 'rejected'"), "the dead task")
    assert shop.meals() == [("ordered", 1)]

    kitchen.stop("consume")
    kitchen.start("consume")
    kitchen.replay_the_dead_letter()
    wait_for(lambda: kitchen.count("tickets"), "the ticket")
    shop.replay_the_task()
    shop.wait_for_answers()
    assert_cooked_and_accepted_once(kitchen, shop)


def test_where_no_broker_is_an_attempt_fails_with_the_words_of_the_page(shop: Shop) -> None:
    words = "there is no connection to the broker"
    assert f"`{words}`" in recipes.files(RECIPE)["shop/kitchen.py"]
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        url = f"amqp://guest:guest@127.0.0.1:{refusing.getsockname()[1]}/%2F"
        tasks = shop.start_tasks(call_timeout=1, AMQP_URL=url)
        shop.order("soup")

        shop.wait_for_timeout(words)
        assert tasks.stop() == 0
