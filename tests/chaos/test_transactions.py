"""Exactly the committed commands take effect, with each kind of connection and under kills."""

import signal
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support import transactions
from tests.support.foreign import create
from tests.support.incoming import insert
from tests.support.system import Process, System, running_system
from tests.support.waiting import wait_for
from tools.rabbitmq import RabbitMQNode, private_rabbitmq

pytestmark = [pytest.mark.server, pytest.mark.new_processes, pytest.mark.timeout(600)]

TRANSACTIONS = 2000
COMMITS = 1334
THINGS_PER_KIND = 10
COMMANDS_BETWEEN_KILLS = 100


@pytest.fixture(scope="module")
def broker() -> Iterator[RabbitMQNode]:
    with private_rabbitmq(print) as node:
        yield node


def begin_stage(system: System, stage: int) -> None:
    """Let the applications go on, and return when a consumer is at work on their commands."""
    enough = system.count("inbox") + COMMANDS_BETWEEN_KILLS
    (system.folder / str(stage)).touch()
    wait_for(lambda: system.count("inbox") >= enough, "further commands", 120)


def replace(system: System, consumer: Process) -> Process:
    consumer.signal(signal.SIGKILL)
    assert consumer.wait() == -signal.SIGKILL
    return system.start("consume")


@pytest.mark.parametrize(
    ("database", "kinds"),
    [("postgresql", transactions.KINDS), ("sqlite", transactions.KINDS_ON_SQLITE)],
    ids=["postgresql", "sqlite"],
)
def test_the_committed_commands_take_effect_once_and_in_order(
    request: pytest.FixtureRequest,
    broker: RabbitMQNode,
    tmp_path: Path,
    database: str,
    kinds: tuple[str, ...],
) -> None:
    url = request.getfixturevalue(f"migrated_{database}_url")
    things_by_kind = {kind: [str(uuid4()) for _ in range(THINGS_PER_KIND)] for kind in kinds}
    things = [thing for each in things_by_kind.values() for thing in each]
    with running_system(broker.url, url, tmp_path) as system:
        system.execute(transactions.CREATE_COUNTERS)
        system.execute("INSERT INTO counters VALUES " + ", ".join(f"('{t}', 0)" for t in things))
        insert(system, map(create, things))
        consumer = system.start("consume")
        wait_for(lambda: system.count("sample_things") == len(things), "the things")
        broker.save_queue_names()

        settings = {"module": transactions.__name__, "STAGES": str(tmp_path)}
        applications = [
            system.start(kind, str(TRANSACTIONS), *own, **settings)
            for kind, own in things_by_kind.items()
        ]
        begin_stage(system, 0)
        wait_for(lambda: not system.count("counters", "number = 0"), "all applications", 120)
        begin_stage(system, 1)
        consumer = replace(system, consumer)
        begin_stage(system, 2)
        broker.kill()
        (tmp_path / "3").touch()
        consumer.wait_for_log("the broker is away", 60)
        wait_for(lambda: system.count("incoming_commands") > COMMANDS_BETWEEN_KILLS, "a backlog")
        broker.start()
        begin_stage(system, 3)
        consumer = replace(system, consumer)
        begin_stage(system, 4)
        replace(system, consumer)

        for application in applications:
            assert application.wait(400) == 0, application.log()
        commits = dict(system.query("SELECT id, number FROM counters"))
        subscriber = system.subscriber()
        system.start("relay")
        event_count = len(things) + sum(commits.values())
        wait_for(lambda: subscriber.distinct() >= event_count, "all events", 120)

        values = defaultdict(list)
        for event in subscriber.of_type("thing.Updated"):
            values[event.body["thing_id"]].append(event.body["value"])
        assert values == {
            thing: [str(number + 1) for number in range(count)] for thing, count in commits.items()
        }
        for kind, own in things_by_kind.items():
            assert sum(commits[thing] for thing in own) == COMMITS, kind
        for table in ("incoming_commands", "retries", "dead_letters"):
            assert system.count(table) == 0, table
