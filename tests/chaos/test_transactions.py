"""Exactly the committed commands take effect, with each kind of connection and under kills."""

import signal
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing
from uuid import uuid4

import pytest
from sqlalchemy import make_url

from tests.support import transactions
from tests.support.foreign import create
from tests.support.incoming import insert
from tests.support.proxy import Proxy
from tests.support.system import Process, System
from tests.support.waiting import wait_for

pytestmark = pytest.mark.timeout(600)

THINGS_PER_KIND = 3
COMMANDS_BEFORE_A_FAULT = 20  # of those of a stage


@pytest.fixture
def broker(amqp_url: str) -> Iterator[Proxy]:
    """The consumers' way to the broker."""
    port = make_url(amqp_url).port
    assert port is not None
    with closing(Proxy(port)) as proxy:
        yield proxy


@pytest.mark.parametrize(
    ("transaction_count", "commit_count"),
    [pytest.param(150, 100, id="150"), pytest.param(2000, 1334, id="2000", marks=pytest.mark.long)],
)
@pytest.mark.parametrize(
    ("database", "kinds"),
    [("postgresql", transactions.KINDS), ("sqlite", transactions.KINDS_ON_SQLITE)],
    ids=["postgresql", "sqlite"],
)
def test_the_committed_commands_take_effect_once_and_in_order(
    request: pytest.FixtureRequest,
    make_system: Callable[..., System],
    broker: Proxy,
    database: str,
    kinds: tuple[str, ...],
    transaction_count: int,
    commit_count: int,
) -> None:
    system = make_system(request.getfixturevalue(f"migrated_{database}_url"))
    things_by_kind = {kind: [str(uuid4()) for _ in range(THINGS_PER_KIND)] for kind in kinds}
    things = [thing for each in things_by_kind.values() for thing in each]
    commits_per_stage = len(kinds) * commit_count // transactions.STAGE_COUNT

    def start_consumer() -> Process:
        url = system.amqp_url.replace(f":{make_url(system.amqp_url).port}", f":{broker.port}")
        return system.start("consume", AMQP_URL=url)

    def replace(consumer: Process) -> Process:
        consumer.signal(signal.SIGKILL)
        assert consumer.wait() == -signal.SIGKILL
        return start_consumer()

    def begin_stage(stage: int) -> None:
        """Let the applications go on, and return when a consumer is at work on their commands."""
        enough = len(things) + stage * commits_per_stage + COMMANDS_BEFORE_A_FAULT
        (system.folder / str(stage)).touch()
        wait_for(lambda: system.count("inbox") >= enough, "further commands", 120)

    system.execute(transactions.CREATE_COUNTERS)
    system.execute("INSERT INTO counters VALUES " + ", ".join(f"('{t}', 0)" for t in things))
    insert(system, map(create, things))
    consumer = start_consumer()
    wait_for(lambda: system.count("sample_things") == len(things), "the things")

    settings = {"module": transactions.__name__, "STAGES": str(system.folder)}
    applications = [
        system.start(kind, str(transaction_count), *own, **settings)
        for kind, own in things_by_kind.items()
    ]
    begin_stage(0)
    wait_for(lambda: not system.count("counters", "number = 0"), "all applications", 120)
    begin_stage(1)
    consumer = replace(consumer)
    begin_stage(2)
    broker.down()
    assert broker.cut > 0
    consumer.wait_for_log("the broker is away", 60)
    (system.folder / "3").touch()
    wait_for(lambda: system.count("incoming_commands") > COMMANDS_BEFORE_A_FAULT, "a backlog")
    broker.up()
    begin_stage(3)
    consumer = replace(consumer)
    begin_stage(4)
    replace(consumer)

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
        assert sum(commits[thing] for thing in own) == commit_count, kind
    for table in ("incoming_commands", "retries", "dead_letters"):
        assert system.count(table) == 0, table
