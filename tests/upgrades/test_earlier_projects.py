"""A project that an earlier release made, and filled with data, works unchanged with this one."""

import json
import re
import shlex
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from subprocess import CalledProcessError
from typing import Any
from uuid import uuid4

import pytest

from tests.support import interpreter, samples
from tests.support.changing_shop import edit
from tests.support.doctor import with_code
from tests.support.foreign import SentCommand
from tests.support.project import ROOT, environment
from tests.support.system import System
from tests.support.waiting import wait_for
from tests.upgrades.project_edits import extend_derived_order, extend_explicit_order
from tests.upgrades.release import Release

STATE: dict[str, Any] = {
    "total": "12.50",
    "status": "paid",
    "address": {"city": "Žilina", "zip": "010 01"},
    "lines": [{"product": "tea", "price": "12.00"}, {"product": "cup", "price": "0.50"}],
    "paid_at": "2026-01-31T12:00:00+00:00",
}
NEW_LINE = {"product": "spoon", "price": "0.05"}
STATE_WITH_NEW_LINE = {**STATE, "total": "12.55", "lines": [*STATE["lines"], NEW_LINE]}


@dataclass(frozen=True)
class Origin:
    """A release that makes projects, and how its projects are made and extended."""

    release: Release
    init_options: tuple[str, ...]
    extend_order: Callable[[Path], None]


INIT_OPTIONS = "--component", "https://git.test/ddd"
LAST_WITHOUT_PARTS = Origin(Release("7b8521ac"), INIT_OPTIONS, extend_derived_order)
OLDEST = Origin(Release("17cdd0c"), (), extend_explicit_order)
RELEASE_0_6 = Origin(Release("ac803f46"), INIT_OPTIONS, extend_derived_order)
NEWEST = Origin(Release("507c41b5"), INIT_OPTIONS, extend_derived_order)
ORIGINS = [
    OLDEST,
    Origin(Release("9cf2ed87"), INIT_OPTIONS, extend_derived_order),
    LAST_WITHOUT_PARTS,
    RELEASE_0_6,
    Origin(Release("3563cb7d"), INIT_OPTIONS, extend_derived_order),
    NEWEST,
]
IN_CI = [(OLDEST, "sqlite"), (NEWEST, "postgresql")]


# The four tasks pass the barrier only if each blocks in a thread of its own.
ASYNC_COMPONENT = """
import sqlite3
import threading
from pathlib import Path

from domain import handles
from worker import TaskHandler

from shop.bookings import AGGREGATES, Charge, Confirm

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"
barrier = threading.Barrier(4)


class Payments(TaskHandler):
    concurrency = 4

    def __init__(self, settings, queries):
        super().__init__(settings, queries)
        self.connection = sqlite3.connect(":memory:")

    @handles(Charge)
    async def charge(self, task: Charge) -> Confirm:
        barrier.wait(20)
        ((booking_id,),) = self.connection.execute("SELECT ?", [task.booking_id])
        return Confirm(booking_id=booking_id)


TASK_HANDLERS = (Payments,)
"""


class Project:
    """The project `shop` in `folder`, run with the component whose packages are in `component`."""

    def __init__(self, system: System, folder: Path, component: Path) -> None:
        self._system = system
        self._folder = folder
        self._python_path = f"{component}:{folder}"

    def call(self, *words: str) -> str:
        return self._system.call(*words, root=self._folder, PYTHONPATH=self._python_path)

    def run_tests(self) -> str:
        """Run the project's own tests, except the generated one that fails on purpose."""
        variables = environment(
            PYTHONPATH=self._python_path, DATABASE_URL=self._system.database_url
        )
        arguments = ["pytest", "-v", "-W", "error", "-k", "not rule"]
        done = interpreter.run(arguments, variables, self._folder)
        assert done.returncode == 0, done.stdout + done.stderr
        return str(done.stdout)

    def findings_about_parts(self) -> list[dict[str, Any]]:
        try:
            report = self.call("doctor", "--json")
        except CalledProcessError as failure:  # No consumer is running.
            report = failure.stdout
        return with_code(json.loads(report)["findings"], "parts-unrecorded")

    def show(self, order_id: str) -> dict[str, Any]:
        return dict(json.loads(self.call("show", "order", order_id)))

    def apply(self, *commands: SentCommand) -> list[dict[str, Any]]:
        """Run a consumer and a relay until each command has an event; return the events."""
        system = self._system
        subscriber = system.subscriber()
        system.sender().send(commands)
        processes = [
            system.start(role, root=self._folder, PYTHONPATH=self._python_path)
            for role in ("consume", "relay")
        ]

        def is_done() -> bool:
            for process in processes:
                assert process.code is None, process.log()
            return subscriber.distinct() == len(commands) and system.count("outbox") == 0

        wait_for(is_done, "an event for each command")
        for process in processes:
            assert process.stop() == 0, process.log()
        assert system.query("SELECT reason FROM dead_letters") == []
        assert system.count("inbox", "status <> 'applied'") == 0
        events = {event.body["command_id"]: event.body for event in subscriber.all()}
        return [events[sent.command_id] for sent in commands]


def command(name: str, order_id: str, **fields: Any) -> SentCommand:
    return SentCommand(
        f"order.{name}", {"command_id": str(uuid4()), "order_id": order_id, **fields}
    )


def state_in(content: dict[str, Any]) -> dict[str, Any]:
    return {name: content[name] for name in STATE}


@pytest.fixture
def earlier_code(origin: Origin, code_of: Callable[[Release], Path]) -> Path:
    return code_of(origin.release)


@pytest.fixture
def folder(origin: Origin, earlier_code: Path, tmp_path: Path) -> Path:
    """The folder of a new project, as the earlier release's `worker init` writes it."""
    words = ["worker", "init", "shop", *origin.init_options]
    done = interpreter.run(words, environment(PYTHONPATH=str(earlier_code)), tmp_path)
    assert done.returncode == 0, done.stderr
    return tmp_path / "shop"


@pytest.fixture
def system(amqp_url: str, database_url: str, tmp_path: Path) -> Iterator[System]:
    with closing(System(amqp_url, database_url, tmp_path, MAX_ATTEMPTS="1")) as system:
        system.module = "shop"
        yield system


@pytest.fixture
def database_url(kind: str, request: pytest.FixtureRequest) -> str:
    return str(request.getfixturevalue(f"{kind}_database"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("origin", "kind"),
    [
        pytest.param(
            origin,
            kind,
            id=f"{origin.release.commit}-{kind}",
            marks=() if (origin, kind) in IN_CI else pytest.mark.long,
        )
        for origin in ORIGINS
        for kind in ("sqlite", "postgresql")
    ],
)
def test_a_project_of_an_earlier_release_starts_unchanged_with_its_data(
    origin: Origin, earlier_code: Path, folder: Path, system: System
) -> None:
    plain, revised, new = (str(uuid4()) for _ in range(3))
    earlier = Project(system, folder, earlier_code)
    earlier.call("new", "aggregate", "order")
    earlier.call("migrate")
    earlier.call("declare")
    earlier.apply(command("Create", plain), command("UpdateValue", plain, value="older"))
    origin.extend_order(folder / "shop")
    earlier.call("new", "migration", "orders have more fields")
    earlier.call("migrate")
    earlier.apply(command("Create", revised), command("Revise", revised, **STATE))
    stored = {order_id: earlier.show(order_id) for order_id in (plain, revised)}
    assert state_in(stored[revised]) == STATE

    current = Project(system, folder, ROOT)
    current.call("migrate")
    assert {order_id: current.show(order_id) for order_id in stored} == stored
    updated, extended, _, written = current.apply(
        command("UpdateValue", plain, value="newer"),
        command("AddLine", revised, line=NEW_LINE),
        command("Create", new),
        command("Revise", new, **STATE),
    )
    assert (updated["order_id"], updated["value"]) == (plain, "newer")
    assert (extended["order_id"], state_in(extended)) == (revised, STATE_WITH_NEW_LINE)
    assert state_in(written) == STATE

    # The classes are the same, so a migration that this release writes must not change a value.
    current.call("new", "migration", "nothing has changed")
    current.call("migrate")
    assert current.show(plain) == {**stored[plain], "value": "newer", "version": 3}
    assert current.show(revised) == {**stored[revised], **STATE_WITH_NEW_LINE, "version": 3}

    # During a rolling update, the earlier release reads what this one has written.
    assert state_in(earlier.show(new)) == STATE


@pytest.fixture
def with_parts(origin: Origin, earlier_code: Path, folder: Path, system: System) -> Project:
    """The earlier release's project, migrated, with orders that have parts."""
    earlier = Project(system, folder, earlier_code)
    earlier.call("new", "aggregate", "order")
    origin.extend_order(folder / "shop")
    earlier.call("new", "migration", "orders have more fields")
    earlier.call("migrate")
    return earlier


def follow_advice(project: Project, finding: dict[str, Any]) -> None:
    for command_line in re.findall("`shop (.*?)`", finding["way_out"]):
        project.call(*shlex.split(command_line))


@pytest.mark.slow
@pytest.mark.parametrize("origin", [LAST_WITHOUT_PARTS], ids=["7b8521ac"])
@pytest.mark.parametrize("kind", ["sqlite"])
def test_a_project_without_a_record_of_parts_is_advised_to_write_one(
    with_parts: Project, folder: Path, system: System
) -> None:
    current = Project(system, folder, ROOT)
    current.call("migrate")
    (finding,) = current.findings_about_parts()
    assert finding["state"] == "warning"
    assert "orders.address, orders.lines" in finding["sentence"]
    follow_advice(current, finding)
    assert current.findings_about_parts() == []
    (record,) = folder.glob("shop/persistence/migrations/*_record_parts.py")
    assert "If you have renamed" in record.read_text()

    # After a rollback of the component, the record is ignored.
    assert "No migration is needed" in with_parts.call("new", "migration", "nothing")


@pytest.mark.long
@pytest.mark.slow
@pytest.mark.parametrize("origin", [LAST_WITHOUT_PARTS], ids=["7b8521ac"])
@pytest.mark.parametrize("kind", ["sqlite"])
@pytest.mark.usefixtures("with_parts")
def test_a_project_s_tests_pass_without_a_record_of_parts_and_find_a_renamed_part_with_one(
    folder: Path, system: System
) -> None:
    # The fixtures migrate a database, which fails if a migration is missing.
    current = Project(system, folder, ROOT)
    assert re.search(r"sqlite\S* PASSED", current.run_tests())

    current.call("migrate")
    follow_advice(current, *current.findings_about_parts())
    edit(folder / "shop/types.py", "zip:", "postcode:")
    with pytest.raises(AssertionError, match=r"MigrationMissing.*orders\.address\.zip"):
        current.run_tests()


@pytest.mark.slow
@pytest.mark.parametrize("origin", [RELEASE_0_6], ids=["ac803f46"])
@pytest.mark.parametrize("kind", ["postgresql"])
@pytest.mark.long
def test_coroutines_that_block_and_use_a_connection_of_their_thread_run_unchanged(
    origin: Origin, earlier_code: Path, folder: Path, system: System
) -> None:
    sample = (ROOT / "tests/sample/with_tasks.py").read_text()
    (folder / "shop/bookings.py").write_text(sample.partition("# No migration")[0])
    (folder / "shop/component.py").write_text(ASYNC_COMPONENT)
    Project(system, folder, earlier_code).call("new", "migration", "bookings")

    for round_, code in enumerate([earlier_code, ROOT], 1):
        project = Project(system, folder, code)
        project.call("migrate")
        project.call("declare")
        ids = range(round_ * 100, round_ * 100 + 12)
        system.sender().send(samples.command("booking.Book", booking_id=id_) for id_ in ids)
        process = system.start("run", root=folder, PYTHONPATH=f"{code}:{folder}")
        count = round_ * 12
        wait_for(lambda count=count: system.count("bookings", "version = 2") == count, "results")
        assert process.stop() == 0
        assert "attempt failed" not in process.log()
