"""The shop of docs/how-to/ask-another-component.md asks a kitchen, while processes die.

The task process always has the user of the broker that docs/reference/security.md gives it.
"""

import shlex
import signal
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from persistence.engine.database import Database
from tests.sample import kitchen as kitchen_sample
from tests.support import pages
from tests.support.errands import LONG_AGO
from tests.support.new_project import NewProject
from tests.support.project import ROOT
from tests.support.samples import command
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for
from tools.rabbitmq import private_rabbitmq

pytestmark = pytest.mark.server

PAGE = "how-to/ask-another-component.md"
TASK_USER = "component_tasks"
TASK_PASSWORD = "s3cret"
PATIENT_SECONDS = 25  # for a call that no test wants to time out


class Shop:
    """The project of the page, with a running consumer and relay."""

    def __init__(self, system: System, kitchen_queue: str) -> None:
        self.system = system
        self._kitchen_queue = kitchen_queue
        self._project = NewProject(
            system.folder, DATABASE_URL=system.database_url, AMQP_URL=system.amqp_url
        )
        for path, text in pages.files(PAGE).items():
            self._project.write(path, text)
        self._project.call("shop new migration meals", "shop migrate")
        self._subscriber = system.subscriber()
        self.start("consume")
        self.start("relay")

    def start(self, role: str, **settings: str) -> Process:
        return self.system.start(role, module="shop", root=self._project.folder, **settings)

    def start_tasks(self, call_timeout: int = PATIENT_SECONDS, **settings: str) -> Process:
        handler = pages.files(PAGE)["shop/kitchen.py"]
        handler = handler.replace("kitchen.commands", self._kitchen_queue)
        handler = handler.replace("timeout=10", f"timeout={call_timeout}")
        # The consumer may be importing the file.
        self._project.write("shop/kitchen.new", handler)
        folder = self._project.folder / "shop"
        (folder / "kitchen.new").replace(folder / "kitchen.py")
        url = self.system.amqp_url.replace("guest:guest", f"{TASK_USER}:{TASK_PASSWORD}")
        return self.start("tasks", **{"AMQP_URL": url, **settings})

    def order(self, dish: str, meal_id: int = 7) -> None:
        self.system.sender().send([command("meal.Order", meal_id=meal_id, dish=dish)])

    def meals(self) -> list[tuple[object, ...]]:
        return self.system.query("SELECT state, version FROM meals ORDER BY id")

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
def broker_url() -> Iterator[str]:
    _, *grant = shlex.split(pages.example("reference/security.md", "task-permissions"))
    with private_rabbitmq() as node:
        node.ctl("add_user", TASK_USER, TASK_PASSWORD)
        node.ctl(*grant)
        yield node.url


@pytest.fixture
def kitchen(broker_url: str, migrated_postgresql_url: str, tmp_path: Path) -> Iterator[System]:
    """The other component, without running processes."""
    with Database(migrated_postgresql_url) as database:
        kitchen_sample.make_table(database.engine)
    settings = {"AGGREGATES": kitchen_sample.__name__, "ALLOWED_SENDERS": f"*={TASK_USER}"}
    with running_system(broker_url, migrated_postgresql_url, tmp_path, **settings) as system:
        yield system


@pytest.fixture
def shop(kitchen: System, postgresql_database: str, tmp_path: Path) -> Iterator[Shop]:
    folder = tmp_path / "asking"
    folder.mkdir()
    settings = {"AGGREGATES": "shop.component", "PYTHONPATH": str(ROOT), "RETRY_DELAYS": "0"}
    with running_system(kitchen.amqp_url, postgresql_database, folder, **settings) as system:
        yield Shop(system, kitchen.queue)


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
    assert f"`{words}`" in pages.page_path(PAGE).read_text()
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        url = f"amqp://guest:guest@127.0.0.1:{refusing.getsockname()[1]}/%2F"
        tasks = shop.start_tasks(call_timeout=1, AMQP_URL=url)
        shop.order("soup")

        shop.wait_for_timeout(words)
        assert tasks.stop() == 0
