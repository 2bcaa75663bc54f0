"""The systems that are measured: which processes they are, and what they promise."""

import sys
from dataclasses import dataclass, field, replace

from benchmarks.constants import THREAD_COUNT, Garbage, HandlerBase
from benchmarks.peers.environment import programs


@dataclass(frozen=True, kw_only=True)
class Program:
    """One process of a system. `ready`: what it prints once it is at work."""

    role: str
    arguments: tuple[str, ...]
    ready: str


@dataclass(frozen=True, kw_only=True)
class System:
    """`in_order`: events of an aggregate arrive in the order of its versions.

    `first_in_first_out`: one consumer that applies commands in the order of the queue.
    `peer`: the environment that it needs. `loader`: what publishes commands in the peer's own form.
    `sets_deadlines`: each command stores a deadline, which does not fall due.
    `shard_count`: how many shards in one database run the programs. Only `billing` heeds it.
    """

    name: str
    programs: tuple[Program, ...]
    environment: dict[str, str] = field(default_factory=dict)
    in_order: bool = True
    first_in_first_out: bool = False
    sqlite: bool = False
    sets_deadlines: bool = False
    shard_count: int = 1
    peer: str | None = None
    loader: tuple[str, ...] = ()


def _python(role: str, *arguments: str, ready: str = "ready") -> Program:
    return Program(role=role, arguments=(sys.executable, "-m", *arguments), ready=ready)


def _peer(
    name: str,
    *arguments: str,
    ready: str,
    processes: int = 1,
    app: str | None = None,
    environment: dict[str, str] | None = None,
) -> System:
    """Describe a peer. `app` is the module that also loads its queue, if it has own messages."""
    folder = programs(name)
    program = Program(role="consumer", arguments=(str(folder / name), *arguments), ready=ready)
    return System(
        name=name,
        programs=(program,) * processes,
        environment=environment or {},
        in_order=False,  # they publish after the commit, from several threads or processes
        peer=name,
        loader=(str(folder / "python"), "-m", app) if app else (),
    )


def _dramatiq(app: str, threads: int) -> System:
    arguments = (app, "--processes=2", f"--threads={threads}")
    return _peer("dramatiq", *arguments, ready="Worker process is ready", app=app)


CONSUMER = _python("consumer", "worker", "consume", ready='"consuming"')
RELAY = _python("relay", "worker", "relay", ready='"relaying"')
TASK_PROCESS = _python("tasks", "worker", "tasks", ready='"running tasks"')
_ceiling_consume = _python("consumer", "benchmarks.baselines.ceiling_consumer")
_ceiling_relay = _python("relay", "benchmarks.baselines.ceiling_relay")
_plain = _python("consumer", "benchmarks.baselines.plain_pika")
_plain_sqlite = _python("consumer", "benchmarks.baselines.plain_pika_sqlite")

_ALL = (
    System(name="ours-1", programs=(RELAY, CONSUMER), first_in_first_out=True),
    System(
        name="ours-2",
        programs=(RELAY, CONSUMER, CONSUMER),
        environment={"SINGLE_ACTIVE_CONSUMER": "false"},  # or the second one would stand by
    ),
    System(name="ceiling-1", programs=(_ceiling_relay, _ceiling_consume), first_in_first_out=True),
    System(name="ceiling-2", programs=(_ceiling_relay, _ceiling_consume, _ceiling_consume)),
    System(name="plain pika", programs=(_plain,), first_in_first_out=True),
    # The peers, each in the fastest of the configurations that were tried.
    System(name="plain pika x12", programs=(_plain,) * 12, in_order=False),
    _dramatiq("benchmarks.peers.dramatiq_app", threads=32),
    _peer(
        "celery",
        *("-A", "benchmarks.peers.celery_app", "worker", "--loglevel=info"),
        *("--concurrency=8", "--without-gossip", "--without-mingle"),
        ready=" ready.",
        app="benchmarks.peers.celery_app",
    ),
    _peer("faststream", "run", "benchmarks.peers.faststream_app:app", "--workers=2", ready="ready"),
    _peer(
        "nameko",
        *("run", "--config=benchmarks/peers/nameko.yaml", "benchmarks.peers.nameko_app"),
        ready="Connected to",
        processes=2,
        # psycopg's own way to wait would stop all green threads, not one.
        environment={"PSYCOPG_WAIT_FUNC": "wait_select"},
    ),
    System(name="ours on SQLite", programs=(RELAY, CONSUMER), first_in_first_out=True, sqlite=True),
    System(name="plain on SQLite", programs=(_plain_sqlite,), first_in_first_out=True, sqlite=True),
    System(name="no deadline", programs=(RELAY, CONSUMER), first_in_first_out=True),
    System(
        name="a deadline each",
        programs=(RELAY, CONSUMER),
        environment={"AGGREGATES": "benchmarks.deadline_aggregate"},
        first_in_first_out=True,
        sets_deadlines=True,
    ),
)
SYSTEMS = {system.name: system for system in _ALL}

OURS = ("ours-1", "ours-2")
"""As it is by default: one consumer, in order. Then two in parallel, without order."""
CEILINGS = ("ceiling-1", "ceiling-2")
PLAIN = "plain pika"
FASTEST_PEERS = ("dramatiq", "plain pika x12")
"""By `FULL=1 make bench`, which runs them all."""
PEERS = (*FASTEST_PEERS, PLAIN, "celery", "faststream", "nameko")
ON_SQLITE = ("ours on SQLite", "plain on SQLite")
DEADLINE_SYSTEMS = ("a deadline each", "no deadline")
"""The second is the same as `ours-1`, but is measured in turn with the first."""


def dramatiq_with_sqlalchemy(thread_count: int) -> System:
    """Return dramatiq with the handlers' work, and this many threads in each of two processes."""
    return _dramatiq("benchmarks.peers.dramatiq_sqlalchemy_app", thread_count)


def dramatiq_with_billing(thread_count: int) -> System:
    system = _dramatiq("benchmarks.peers.dramatiq_billing_app", thread_count)
    return replace(system, name=f"dramatiq, 2 x {thread_count} threads")


def system_with_tasks(
    task_seconds: float, processes: int = 1, threads: int = THREAD_COUNT
) -> System:
    """Return a relay, a consumer and task processes, where each task sleeps for this long."""
    environment = {
        "AGGREGATES": "benchmarks.task_aggregate",
        "BENCH_TASK_SECONDS": str(task_seconds),
        "BENCH_TASK_THREADS": str(threads),
    }
    programs = (RELAY, *[TASK_PROCESS] * processes, CONSUMER)
    return System(name="tasks", programs=programs, environment=environment)


def system_with_coroutines() -> System:
    """Return a relay, a consumer and a task process, where each task awaits a random sleep."""
    environment = {"AGGREGATES": "benchmarks.task_aggregate", "BENCH_COROUTINES": "1"}
    programs = (RELAY, TASK_PROCESS, CONSUMER)
    return System(name="coroutines", programs=programs, environment=environment)


def system_with_garbage(base: HandlerBase, garbage: Garbage, provider_url: str) -> System:
    """Return a relay, a consumer and a task process, where each task leaves large garbage."""
    environment = {
        "AGGREGATES": "benchmarks.garbage_aggregate",
        "BENCH_HANDLER_BASE": base,
        "BENCH_GARBAGE": garbage,
        "BENCH_PROVIDER_URL": provider_url,
        "no_proxy": "127.0.0.1",
    }
    return System(name=base, programs=(RELAY, TASK_PROCESS, CONSUMER), environment=environment)


def system_that_waits(consumers: int, **settings: str) -> System:
    """Return a relay and consumers whose handler waits in a query of its own."""
    environment = {"AGGREGATES": "benchmarks.waiting_aggregate", **settings}
    return System(
        name="waiting", programs=(RELAY, *[CONSUMER] * consumers), environment=environment
    )
