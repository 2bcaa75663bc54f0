"""The part of `make chaos` in which the database keeps coming and going, under two consumers."""

import random
import signal
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import monotonic

from rich.console import Console
from rich.table import Table
from sqlalchemy import make_url

from tests.chaos.order_runs import private_broker, system_on_private_database, wait_while_running
from tests.chaos.traffic import Sender, Subscriber
from tests.support.checker import Report, check
from tests.support.proxy import Proxy
from tests.support.system import ROOT, Process, System
from tests.support.waiting import hold, wait_for

COMMANDS_A_SECOND = 60
UP_SECONDS = (0.02, 1.5)
DOWN_SECONDS = (0.0, 0.8)
GAVE_BACK = "gave back what was delivered"
# The consumer's test write has no component. So it succeeds, although no batch does.
_SLOW_DOWN_BATCHES = """
    CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN PERFORM pg_sleep(10); RETURN NEW; END $$;
    CREATE TRIGGER slow BEFORE INSERT ON inbox FOR EACH ROW
    WHEN (NEW.component <> '') EXECUTE FUNCTION slow()
"""
_END_SESSIONS = """
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE datname = current_database() AND application_name LIKE 'ddd-component%'
"""


@dataclass(frozen=True)
class Plan:
    """How many outages come first, in which commands are committed, and how many after those."""

    with_commits: int = 40
    without_commits: int = 60


@dataclass
class Outcome:
    """What a run did and what it found."""

    plan: Plan
    commands: int
    lost_locks: int
    give_backs: int
    takeover_seconds: float
    report: Report


class Flapping:
    """Two consumers, each with its own way to the database, and a relay."""

    def __init__(self, system: System, proxies: list[Proxy], beside: Path) -> None:
        self._system = system
        self._proxies = proxies
        self.relay = system.start("relay")
        self.consumers = [self._start(proxies[0], beside)]
        self.consumers[0].wait_for_log('"consuming"')
        self.consumers.append(self._start(proxies[1], ROOT))
        wait_for(lambda: all(proxy.connections for proxy in proxies), "the standby")

    def count_in_logs(self, words: str) -> int:
        return sum(consumer.log().count(words) for consumer in self.consumers)

    def go_away(self) -> None:
        """End all sessions, and let the consumers reach the database again one after the other."""
        for proxy in self._proxies:
            proxy.down()
        self._system.query(_END_SESSIONS)
        for proxy in random.sample(self._proxies, k=2):
            hold(random.uniform(*DOWN_SECONDS) / 2)
            proxy.up()
        hold(random.uniform(*UP_SECONDS))

    @contextmanager
    def without_commits(self) -> Iterator[None]:
        """Make each batch outlast its session, and prove that none was committed in the block."""
        self._system.execute(_SLOW_DOWN_BATCHES)
        committed = self._system.count("inbox")
        yield
        assert self._system.count("inbox") == committed, "A batch was committed."
        for proxy in self._proxies:
            proxy.down()
        self._system.query(_END_SESSIONS)
        self._system.execute("DROP TRIGGER slow ON inbox")
        for proxy in self._proxies:
            proxy.up()

    def kill_the_active_consumer(self) -> float:
        """Return the seconds until the other one consumes."""
        active, standby = sorted(self.consumers, key=_is_standby)
        takeovers = standby.log().count('"consuming"')
        killed_at = monotonic()
        active.signal(signal.SIGKILL)
        self.wait(lambda: standby.log().count('"consuming"') > takeovers, "the takeover", standby)
        seconds = monotonic() - killed_at
        assert active.wait() == -signal.SIGKILL
        self.consumers = [standby]
        return seconds

    def wait(self, condition: Callable[[], object], description: str, *consumers: Process) -> None:
        wait_while_running([self.relay, *(consumers or self.consumers)], condition, description)

    def _start(self, proxy: Proxy, root: Path) -> Process:
        url = make_url(self._system.database_url).set(port=proxy.port)
        database_url = url.render_as_string(hide_password=False)
        return self._system.start("consume", root=root, DATABASE_URL=database_url)


def _is_standby(consumer: Process) -> bool:
    log = consumer.log()
    return log.rfind('"consuming"') <= log.rfind(GAVE_BACK)


def run(plan: Plan, amqp_url: str, say: Callable[[str], None], beside: Path = ROOT) -> Outcome:
    """Take the database away again and again under load, then kill the active consumer.

    `beside`: the folder of another release, which runs the consumer that is active at first.
    """
    with ExitStack() as stack:
        system, database = stack.enter_context(system_on_private_database(amqp_url))
        proxies = [stack.enter_context(closing(Proxy(database.port))) for _ in range(2)]
        subscriber = Subscriber(amqp_url, system.exchange)
        subscriber.start()
        stack.callback(subscriber.stop)
        scene = Flapping(system, proxies, beside)
        sender = Sender(amqp_url, system.queue, COMMANDS_A_SECOND)
        sender.start()
        stack.callback(sender.stop)
        scene.wait(subscriber.distinct, "the traffic")

        for number in range(plan.with_commits):
            say(f"outage {number + 1}")
            scene.go_away()
        with scene.without_commits():
            for number in range(plan.without_commits):
                say(f"outage {plan.with_commits + number + 1}, without a commit since the last")
                scene.go_away()

        say("settling")
        sent = len(sender.sent)
        scene.wait(lambda: system.count("inbox") > sent, "the backlog")
        lost_locks = scene.count_in_logs("lost the lock of the active consumer")
        give_backs = scene.count_in_logs(GAVE_BACK)
        assert lost_locks, "No consumer has lost its lock."
        takeover_seconds = scene.kill_the_active_consumer()
        sender.stop()
        scene.wait(lambda: _is_settled(system, sender, subscriber), "the last event")
        report = check(system, sender.sent, subscriber.heard)
    return Outcome(plan, len(sender.sent), lost_locks, give_backs, takeover_seconds, report)


def _is_settled(system: System, sender: Sender, subscriber: Subscriber) -> bool:
    has_ended = system.count("inbox", "status <> 'retrying'") >= len(sender.sent)
    return has_ended and subscriber.distinct() >= len(sender.sent) and not system.count("outbox")


def run_on_private_servers(say: Callable[[str], None], beside: Path) -> Outcome:
    """Run the full size on a RabbitMQ and a PostgreSQL that are started for it."""
    with private_broker() as amqp_url:
        return run(Plan(), amqp_url, say, beside)


def print_outcome(console: Console, outcome: Outcome) -> None:
    """Print the outages, what the consumers did about them, and the harm."""
    plan, report = outcome.plan, outcome.report
    console.rule(f"{outcome.commands:,} commands, and a database that comes and goes")
    figures = {
        "outages": plan.with_commits + plan.without_commits,
        "of those in a row without a commit": plan.without_commits,
        "locks lost": outcome.lost_locks,
        "times that messages were given back": outcome.give_backs,
        "seconds for a takeover after a kill": round(outcome.takeover_seconds, 2),
        "lost": len(report.lost),
        "doubled": len(report.doubled),
        "events out of order": len(report.out_of_order),
        "commands overtaken": len(report.overtaken),
        "wrongly dead-lettered": len(report.wrongly_dead),
    }
    table = Table(show_header=False)
    for name, figure in figures.items():
        table.add_row(name, str(figure))
    console.print(table)
    for problem in report.problems[:20]:
        console.print(f"[red]{problem}[/]")
