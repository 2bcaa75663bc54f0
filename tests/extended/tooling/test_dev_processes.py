"""`worker dev`: a copy of the repository is worked on while the component runs."""

import json
import signal
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.copy import copy_repository
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for
from tools.packages import install_rabbitmq
from worker.tooling.dev.ports import find_free_port

TIMEOUT_SECONDS = 120  # seconds: each step starts processes
HANDLER = "domain/entity.py"
MIGRATION = '''"""Add a table."""

from alembic import op

revision = "0999"
down_revision = "0010"
branch_labels = depends_on = None


def upgrade() -> None:
    op.execute("CREATE TABLE made_while_it_runs (id integer)")
'''


@pytest.fixture
def system(tmp_path: Path, amqp_url: str) -> Iterator[System]:
    url = f"sqlite:///{tmp_path}/component.db"
    with running_system(amqp_url, url, tmp_path, AGGREGATES="", LOG_FORMAT="console") as it:
        yield it


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    copy_repository(tmp_path / "clone")
    return tmp_path / "clone"


def start(system: System, clone: Path, **settings: str) -> Process:
    # Another test's `dev` could take the console's usual port while this one checks the code.
    process = system.start("dev", root=clone, CONSOLE_PORT=str(find_free_port()), **settings)
    process.wait_for_log("relaying", TIMEOUT_SECONDS)
    return process


def remaining_processes(system: System, clone: Path) -> list[str]:
    """Return what runs in the clone or with the settings of this system, servers included."""
    found, setting = [], f"COMPONENT_NAME={system.name}".encode()
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended meanwhile, or is nobody's business
            has_settings = setting in (path / "environ").read_bytes()
            if has_settings or (path / "cwd").readlink() == clone.resolve():  # as a fork does
                found.append((path / "comm").read_text().strip())
    return found


def workers(system: System, clone: Path) -> list[str]:
    return [name for name in remaining_processes(system, clone) if name.startswith("python")]


def test_saved_code_and_its_migration_take_effect_and_a_mistake_costs_nothing(
    system: System, clone: Path
) -> None:
    entity = str(uuid4())

    def answer(type: str, *fields: str) -> str:
        words = (f"entity.{type}", f"entity_id={entity}", *fields, "--wait", "--json")
        return json.loads(system.call("send", *words))["outcome"]["body"].get("value")

    process = start(system, clone)
    answer("Create")
    assert answer("UpdateValue", "value=quiet") == "quiet"

    (clone / "persistence/migrations/versions/0999_table.py").write_text(MIGRATION)
    process.wait_for_log("Restarted with 0999_table.py", TIMEOUT_SECONDS)
    assert system.count("made_while_it_runs") == 0

    handler = clone / HANDLER
    right = handler.read_text().replace("(command.value)", "(command.value.upper())")
    handler.write_text(right)
    process.wait_for_log("Restarted with entity.py", TIMEOUT_SECONDS)
    assert answer("UpdateValue", "value=loud") == "LOUD"

    handler.write_text(f"{right}\ndef broken(:\n")
    line = len(right.splitlines()) + 2
    process.wait_for_log(f"There is a syntax error in {handler}, line {line}: ", TIMEOUT_SECONDS)
    handler.write_text(f"{right}\nforgotten()\n")
    process.wait_for_log(
        f"{handler}, line {line}: NameError: name 'forgotten' is not defined.", TIMEOUT_SECONDS
    )
    assert answer("UpdateValue", "value=still") == "STILL"
    assert process.log().count("Restarted") == 2

    assert len(workers(system, clone)) == 5  # with `run`, a consumer, a relay and the console
    process.signal(signal.SIGINT)
    assert process.wait() == 0, process.log()
    assert workers(system, clone) == []


FIRST_TASK_HANDLER = """
from dataclasses import dataclass

from domain import Task, handles
from worker import TaskHandler


@dataclass(frozen=True, kw_only=True)
class Ping(Task):
    pass


class Pinger(TaskHandler):
    @handles(Ping)
    def ping(self, task: Ping) -> None:
        pass


TASK_HANDLERS = (Pinger,)
"""


@pytest.mark.long
def test_a_task_process_runs_while_the_saved_code_has_a_task_handler(
    system: System, clone: Path
) -> None:
    def save(source: str) -> None:
        restarts = process.log().count("Restarted")
        (clone / "worker/aggregates.py").write_text(source)
        wait_for(lambda: process.log().count("Restarted") > restarts, "a restart", TIMEOUT_SECONDS)

    without_tasks = (clone / "worker/aggregates.py").read_text()
    process = start(system, clone)
    assert len(workers(system, clone)) == 5

    save(without_tasks + FIRST_TASK_HANDLER)
    assert "running tasks" in process.log().partition("Restarted")[0]
    assert len(workers(system, clone)) == 6

    save(without_tasks)
    assert len(workers(system, clone)) == 5
    assert process.stop() == 0


@pytest.mark.parametrize(
    "number", [signal.SIGKILL, pytest.param(signal.SIGTERM, marks=pytest.mark.long)]
)
def test_nothing_is_left_of_it_and_of_the_broker_that_it_has_started(
    system: System, clone: Path, number: int
) -> None:
    install_rabbitmq()
    process = start(system, clone, AMQP_URL="")
    assert "epmd" in " ".join(remaining_processes(system, clone))
    process.signal(number)
    process.wait()
    wait_for(lambda: not remaining_processes(system, clone), "the end of all processes")
