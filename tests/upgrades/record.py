"""Records what a release leaves behind: `python -m tests.upgrades.record COMMIT`.

Its own code runs, as processes, on real servers; what is in its tables and queues then is written
into `releases/COMMIT`. A release is recorded once, when it is made; its files stay as they are.
Record it before you raise the number: its processes report the version that is installed.

Before its tag, its contract is recorded, too (contract/README.md), and `make compat`,
`make libraries` and `make containers` are run, as root.
"""

import json
import shutil
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple
from uuid import uuid4

import pika
from sqlalchemy import NullPool, create_engine, make_url

from persistence.engine.database import Database
from tests.sample import order_table
from tests.support.foreign import SentCommand
from tests.support.postgresql import PostgreSQLServer
from tests.support.retrying import make_due
from tests.support.system import Process, System
from tests.support.waiting import wait_for
from tests.upgrades import orders
from tests.upgrades.bank import FAILING_CENTS, PUBLICATIONS, UNTRANSLATABLE_CENTS, Bank
from tests.upgrades.commands import close, create, place, update
from tests.upgrades.release import (
    NAME,
    PROJECT,
    SERVICE,
    STORED_WORK,
    VALUES,
    Release,
    as_text,
    lines,
)
from tests.upgrades.shop import Shop
from tests.upgrades.workload import IS_RUN, ONLY_SHARD, PARCEL_ID, Workload
from tools.postgresql import postgresql_programs
from tools.rabbitmq import rabbitmq
from tools.servers import postgresql

MISBEHAVING = "tests.support.misbehaving"
# What a release tells people of what it has kept: the next one shows the same.
SHOWN = "dead groups", "dead operations", "audit list", "catalog senders"
# Runs are so rare that none falls into a test.
CRONS = "0 0 29 2 *\n30 0 29 2 *"
YEAR_SECONDS = 365 * 24 * 3600
PAUSED_TYPE = "task.Charge"
# Those of a finished task, of a task that was given up, and of foreign events.
HISTORIES = "booking 1", "booking 4", f"delivery {PARCEL_ID}"
# The project's harmless trigger, for each kind of database.
COPY = "INSERT INTO copies VALUES (NEW.id, NEW.balance)"
UPSERT = f"{COPY} ON CONFLICT (card_id) DO UPDATE SET balance = NEW.balance"
TRIGGER = "CREATE TRIGGER copy_balance AFTER UPDATE ON cards FOR EACH ROW"
COPY_BALANCE = {
    "sqlite": f"{TRIGGER} BEGIN {UPSERT}; END",
    "postgresql": f"""
        CREATE FUNCTION write_copy() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN {UPSERT}; RETURN NULL; END $$;
        {TRIGGER} EXECUTE FUNCTION write_copy()
    """,
}


class Recording(NamedTuple):
    """What a scene has left: what the release knew, and the dump of its database."""

    known: dict[str, object]
    dump: str


class Scene:
    """The release at work: it leaves something of every kind behind."""

    def __init__(self, system: System, root: Path) -> None:
        self._system, self._root = system, root
        self.expected: dict[str, str] = {}  # how each command ends at last
        self.entity, self.removed = str(uuid4()), str(uuid4())

    def play(self) -> list[dict[str, object]]:
        """Return the messages that are left in the queues."""
        system, root = self._system, self._root
        for command in ("migrate", "declare"):
            system.call(command, root=root)
        self.settled = create(self.entity, app_id="shop")
        self._work([self.settled, update(self.entity, "one")], ending="applied")
        self.failed, replayed = update(self.entity, "bug"), update(self.entity, "bug, for now")
        self._work([self.failed, replayed], ending="failed", MAX_ATTEMPTS="1")
        self._work([update(str(uuid4()), "of nobody")], ending="rejected")
        self._remove()
        system.execute("UPDATE outbox SET timestamp = -1 WHERE id = (SELECT min(id) FROM outbox)")
        self._relay()  # what has been heard before the upgrade; the first event cannot be sent
        self._work([update(self.entity, f"value {n}") for n in range(20)], ending="applied")
        self._work([update(str(uuid4()), "of nobody", headers={"user-id": "ann"})], "rejected")
        self._leave_waiting_commands()
        self._decide(replayed)
        with Database(system.database_url) as database:
            make_due(database)
        self._send([create(), update(self.entity, "last", reply_to="nobody")], "applied")
        messages = _take(system, system.queue)
        self._send([create()], "failed")
        self._kill_takers()
        return messages + _take(system, f"{system.queue}.dead")

    def _remove(self) -> None:
        """Leave what stays of a removed aggregate; as the sample removes none, of an order."""
        engine = create_engine(self._system.database_url, poolclass=NullPool)
        order_table.metadata.create_all(engine)
        commands = [place(self.removed), close(self.removed)]
        self._work(commands, "applied", AGGREGATES="tests.upgrades.aggregates")
        order_table.metadata.drop_all(engine)

    def _leave_waiting_commands(self) -> None:
        """Leave a failed attempt, a command blocked behind it, and a command with a date."""
        blocked, dated = str(uuid4()), str(uuid4())
        self._work([create(blocked), create(dated)], "applied")
        failing = update(blocked, "bug until 2")
        asked_again = SentCommand(failing.type, failing.body, {"reply_to": "nobody"})
        behind = update(blocked, "behind")
        delayed = update(dated, "in an hour", headers={"x-delay": 3_600_000})
        self._work([failing, asked_again, behind, delayed], "retrying")

    def _decide(self, replayed: SentCommand) -> None:
        """Do what people do: say something of a cause, replay one letter, cancel a command."""
        (letter,) = [
            letter["id"]
            for letter in self._call("dead", "list", "--json")
            if letter["command_id"] == replayed.command_id
        ]
        (group,) = self._call("dead", "groups", "--kind", "failed", "--json")
        words = ("--note", "mended on Monday", "--owner", "ann", "--hold", "--json")
        self._call("dead", "group", str(group["id"]), *words)
        cancelled = update(self.entity, "bug")
        self._work([cancelled], "retrying")
        words = ("waiting", "cancel", cancelled.command_id, "--yes")
        self._system.call(*words, root=self._root)
        self.expected[cancelled.command_id] = "failed"
        # This comes last, because any consumer would apply the replayed command.
        self._system.call("dead", "replay", str(letter), root=self._root)
        self.expected[replayed.command_id] = "applied"

    def _call(self, *words: str) -> list[dict[str, object]]:
        return list(json.loads(self._system.call(*words, root=self._root)))

    def _work(self, commands: list[SentCommand], ending: str, **settings: str) -> None:
        """Let a consumer apply commands until they have ended so; nothing is published."""
        system = self._system
        done = system.count("inbox", f"status = '{ending}'")
        done += len({command.command_id for command in commands})
        settings["RETRY_DELAYS"] = "3600"  # no second attempt while the release is recorded
        consumer = system.start("consume", module=MISBEHAVING, root=self._root, **settings)
        self._send(commands, "applied" if ending == "retrying" else ending)
        wait_for(lambda: system.count("inbox", f"status = '{ending}'") == done, ending)
        assert consumer.stop() == 0, consumer.log()
        wait_for(lambda: system.waiting() == 0, "an empty queue")

    def _send(self, commands: list[SentCommand], ending: str) -> None:
        self._system.sender().send(commands)
        self.expected.update({command.command_id: ending for command in commands})

    def _relay(self) -> None:
        system = self._system
        relay = system.start("relay", root=self._root)
        wait_for(lambda: system.count("outbox") == 0, "all published")
        assert relay.stop() == 0, relay.log()

    def _kill_takers(self) -> None:
        """Take the command as often as its limit allows, and let go of it each time."""
        system = self._system
        for _ in range(21):
            system.take_and_die(system.queue)
        wait_for(lambda: system.waiting(f"{system.queue}.dead") == 1, "one in the backstop queue")


class StoredWorkScene:
    """A shard leaves deadlines, paused tasks, a give-up task, runs and an event unfinished."""

    def __init__(self, system: System, root: Path, workload: Workload) -> None:
        self._system, self._root, self._workload = system, root, workload
        self._settings = {**workload.settings, **ONLY_SHARD, "CRONS": CRONS, "RETRY_DELAYS": "3600"}

    def play(self) -> dict[str, object]:
        """Return what the next release must know to finish and check the work."""
        system, workload = self._system, self._workload
        for command in ("migrate", "declare"):
            self._call(command)
        workload.make_tables()
        consumer = self._start("consume", UNKNOWN_PLACE="Atlantis")
        consumer.wait_for_log("reading subscribed events")
        self._finish_one_of_each()
        workload.scan("Atlantis")
        wait_for(lambda: system.count("dead_letters"), "the dead letter of the event")
        workload.start_timer(seconds=3600)
        workload.start_timer(seconds=100 * YEAR_SECONDS)
        for booking_id in (2, 3, 4, 5, 6):
            workload.book(booking_id)
            wait_for(lambda n=booking_id: system.count("bookings") == n, "the booking")
        self._apply_one_of_two_runs()
        system.stop("consume")
        workload.refuse(4)
        self._kill_task_process(failing=2, held=5)
        self._call("pause", PAUSED_TYPE)
        return {
            "crons": CRONS,
            "exchange": workload.exchange,
            "effects": workload.effects,
            "places": workload.places,
            "waiting": json.loads(self._call("waiting", "list", "--json")),
            "paused_type": PAUSED_TYPE,
            "histories": {
                subject: json.loads(self._call("history", *subject.split(), "--json"))["entries"]
                for subject in HISTORIES
            },
            "settings": ONLY_SHARD,
            "messages": [],
        }

    def _finish_one_of_each(self) -> None:
        """Finish a deadline, a task and an event. No relay runs, so their events stay unsent."""
        system, workload = self._system, self._workload
        self._start("tasks")
        workload.start_timer(seconds=0)
        workload.book(1)
        workload.scan("Brno")
        wait_for(lambda: system.count("outbox") == len(workload.effects), "their events")
        system.stop("tasks")

    def _apply_one_of_two_runs(self) -> None:
        """Leave one run stored, and the tasks of the other."""
        system = self._system
        wait_for(lambda: system.count("retries", IS_RUN) == 2, "the runs")
        runs = json.loads(self._call("waiting", "schedules", "--json"))
        for run in runs:
            self._workload.expect_run(int(datetime.fromisoformat(run["planned_at"]).timestamp()))
        deliveries = system.count("deliveries")
        self._call("waiting", "now", runs[0]["id"])
        wait_for(lambda: system.count("deliveries") > deliveries, "the command of the run")

    def _kill_task_process(self, failing: int, held: int) -> None:
        """Run the tasks one by one, in their order, and kill the process during the held one."""
        folder = self._workload.folder
        (folder / f"fail-{failing}").touch()
        (folder / f"hold-{held}").touch()
        process = self._start("tasks", TASK_THREADS="1")
        wait_for((folder / f"held-{held}").exists, "the held attempt")
        process.signal(signal.SIGKILL)
        assert process.wait() == -signal.SIGKILL, process.log()

    def _start(self, role: str, **settings: Any) -> Process:
        return self._system.start(role, root=self._root, **self._settings, **settings)

    def _call(self, *words: str) -> str:
        return self._system.call(*words, root=self._root, **self._settings)


class ProjectScene:
    """A project leaves incoming commands, and tasks whose results change a private aggregate."""

    def __init__(self, system: System, shop: Shop) -> None:
        self._system, self._shop = system, shop

    def play(self) -> dict[str, object]:
        """Return the project's files, and the amounts of the top-ups that must take effect."""
        system, shop = self._system, self._shop
        shop.call("new", "migration", "cards")
        for command in ("migrate", "declare"):
            shop.call(command)
        system.execute(COPY_BALANCE[make_url(system.database_url).get_backend_name()])
        shop.top_up(1)
        self._work_until("tills", "cents = 1", "consume", "tasks")
        shop.top_up(2, 4)
        self._work_until("cards", "version = 3", "consume")
        shop.top_up(8, -1, 16)
        details = {"32": [32, 1.5, True, None, {"city": "Žilina"}]}
        fields = {"card_id": 1, "cents": 32, "extension": "P32DT0.000001S", "details": details}
        body = json.dumps({"command_id": str(uuid4()), **fields})
        headers = json.dumps({"user-id": "ann"})
        for _ in range(2):  # Another program inserts its command, and repeats it.
            system.execute(
                "INSERT INTO incoming_commands (component, type, body, headers)"
                f" VALUES ('{system.name}', 'card.TopUp', '{body}', '{headers}')"
            )
        return {
            "amounts": [1, 2, 4, 8, 16, 32],
            "states": {name: json.loads(shop.call("show", name, "1")) for name in ("card", "till")},
            "histories": _histories(shop, "card 1", "till 1"),
            "files": shop.files(),
            "messages": [],
        }

    def _work_until(self, table: str, condition: str, *roles: str) -> None:
        for role in roles:
            self._shop.start(role)
        wait_for(lambda: self._system.count(table, condition), f"{condition} in {table}")
        for role in roles:
            self._system.stop(role)


class ServiceScene:
    """A service leaves commands of each ending, unread transfers, and unsent publications."""

    def __init__(self, system: System, shop: Shop, bank: Bank) -> None:
        self._system, self._shop, self._bank = system, shop, bank

    def play(self) -> Recording:
        system, shop, bank = self._system, self._shop, self._bank
        for command in ("migrate", "declare"):
            shop.call(command)
        bank.make_tables()
        shop.start("consume", HAS_BUGS="yes", RETRY_DELAYS="3600")
        settled = bank.book(1, 1)
        self._wait_for(1, "bookings")
        self._leave_dead_publications()
        bank.transfer(1, 8)
        bank.transfer(1, 16)
        self._wait_for(5, "bookings")
        bank.book(1, -1)
        self._wait_for(1, "inbox", "status = 'rejected'")
        bank.transfer(1, UNTRANSLATABLE_CENTS)
        self._wait_for(4, "dead_letters")
        self._leave_waiting_commands()
        system.stop("consume")
        for wallet_id, cents in ((1, 32), (2, 52), (1, 64)):
            bank.transfer(wallet_id, cents)
        bank.book(4, 7)
        known = {
            "bank": bank.name,
            "settled": vars(settled),
            "booked": bank.bookings(),
            # The replayed transfer comes last.
            "expected": {
                "1": [1, 2, 4, 8, 16, 32, 64, UNTRANSLATABLE_CENTS],
                "2": [FAILING_CENTS, 26, 39, 52],
                "3": [5],
                "4": [7],
            },
            "waiting": json.loads(shop.call("waiting", "list", "--json")),
            "histories": _histories(shop, "wallet 1", "wallet 2"),
            "shown": _shown(shop.call),  # Its audit has the reads above.
            "files": shop.files(),
            "messages": _take(system, bank.queue) + _take(system, system.queue),
        }
        dump = _dump(system)
        return Recording(known | self._send_publications(), dump)

    def _leave_dead_publications(self) -> None:
        """Leave two that no queue has taken, and one that was set aside."""
        system, shop, bank = self._system, self._shop, self._bank
        bank.bind("ledger")
        bank.transfer(1, 2)
        shop.start("relay")
        self._wait_for(2, "dead_letters")
        self._wait_for(0, PUBLICATIONS)
        system.stop("relay")
        bank.take_publications()
        bank.book(1, 4)
        self._wait_for(3, "bookings")
        shop.call("set-aside", f"{bank.name}.ledger", "--yes")

    def _leave_waiting_commands(self) -> None:
        """Leave a failed attempt, a command and a transfer behind it, and one with a date."""
        bank = self._bank
        bank.book(2, FAILING_CENTS)
        bank.book(2, 26)
        bank.book(3, 5, headers={"x-delay": 3_600_000})
        self._wait_for(3, "retries")
        bank.transfer(2, 39)
        self._wait_for(4, "retries")

    def _send_publications(self) -> dict[str, object]:
        """Return what the release itself makes of the stored publications, after the dump."""
        shop, bank = self._shop, self._bank
        bank.bind("archive")
        shop.start("relay")
        self._wait_for(0, PUBLICATIONS)
        unsent = bank.take_publications()
        shop.call("dead", "replay", "--kind", "unsendable", "--yes")
        self._wait_for(0, PUBLICATIONS)
        return {"unsent": unsent, "replayed": bank.take_publications()}

    def _wait_for(self, count: int, table: str, condition: str = "true") -> None:
        wait_for(lambda: self._system.count(table, condition) == count, f"{count} in {table}", 60)


def _shown(call: Callable[..., str]) -> dict[str, list[dict[str, object]]]:
    """Return what the release shows of its tables, but for what changes with the hour."""
    shown = {words: json.loads(call(*words.split(), "--json")) for words in SHOWN}
    for group in shown["dead groups"]:
        del group["trend"]
    return shown


def _histories(shop: Shop, *subjects: str) -> dict[str, object]:
    return {
        subject: json.loads(shop.call("history", *subject.split(), "--json"))["entries"]
        for subject in subjects
    }


def _take(system: System, queue: str) -> list[dict[str, object]]:
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        taken = [*iter(lambda: connection_get(connection, queue), None)]
    assert taken, f"nothing was in {queue}"
    return taken


def connection_get(connection: pika.BlockingConnection, queue: str) -> dict[str, object] | None:
    method, properties, body = connection.channel().basic_get(queue, auto_ack=True)
    return as_text(queue, properties, body) if method else None


def main(commit: str) -> None:
    """Record this release with both kinds of database."""
    release = Release(commit)
    assert not release.folder.exists(), f"{commit} is recorded already"
    with rabbitmq() as amqp_url, postgresql() as server, TemporaryDirectory() as temporary:
        folder = Path(temporary)
        (folder / "code").mkdir()
        root = release.check_out(folder / "code")
        ours = {"AGGREGATES": "worker.aggregates"}
        file = System(amqp_url, f"sqlite:///{folder}/component.db", folder, **ours)
        definitions = json.loads(file.call("doctor", "--definitions", root=root))
        topology = json.dumps(dict.fromkeys("34", declared(definitions)), indent=1)
        files = {"topology.json": topology.replace(file.name, NAME)}
        file.close()
        scenes = {
            SERVICE: _play_service,
            VALUES: _play_values,
            PROJECT: _play_project,
            "": _play_commands,
            STORED_WORK: _play_stored_work,
        }
        with closing(PostgreSQLServer(server)) as own:
            for suffix, play in scenes.items():
                system = System(amqp_url, f"sqlite:///{folder}/scene{suffix}.db", folder, **ours)
                files |= _record(f"sqlite{suffix}", play, system, root)
                with own.database() as url:
                    system = System(amqp_url, url, folder, **ours)
                    files |= _record(f"postgresql{suffix}", play, system, root)
    release.folder.mkdir()
    for name, text in files.items():
        (release.folder / name).write_text(f"{text}\n")


def declared(definitions: dict[str, list[dict[str, Any]]]) -> list[dict[str, Any]]:
    """Return the calls that declare what RabbitMQ's definitions name."""
    exchanges = [
        {"method": "exchange_declare", "exchange": exchange["name"], "exchange_type": "fanout"}
        for exchange in definitions["exchanges"]
    ]
    queues = [
        {"method": "queue_declare", "queue": queue["name"], "arguments": queue["arguments"]}
        for queue in definitions["queues"]
    ]
    return [{**declaration, "durable": True} for declaration in exchanges + queues]


def _play_commands(system: System, root: Path) -> Recording:
    scene = Scene(system, root)
    messages = scene.play()
    known = {
        "entity": scene.entity,
        "removed": scene.removed,
        "settled": vars(scene.settled),
        "failed": scene.failed.command_id,
        "expected": scene.expected,
        "shown": _shown(lambda *words: system.call(*words, root=root)),
        "messages": messages,
    }
    return Recording(known, _dump(system))


def _play_stored_work(system: System, root: Path) -> Recording:
    with closing(Workload(system)) as workload:
        return Recording(StoredWorkScene(system, root, workload).play(), _dump(system))


def _play_project(system: System, root: Path) -> Recording:
    shop = _begin_project(system, root, "shop_component.py")
    shutil.copy(
        Path(__file__).with_name("shop_application.py"), shop.folder / "shop/application.py"
    )
    return Recording(ProjectScene(system, shop).play(), _dump(system))


def _play_values(system: System, root: Path) -> Recording:
    shop = _begin_project(system, root, "order_component.py")
    shop.call("new", "migration", "orders")
    for command in ("migrate", "declare"):
        shop.call(command)
    plain, revised = str(uuid4()), str(uuid4())
    revision = orders.command("Revise", revised, **orders.STATE)
    shop.apply(orders.command("Create", plain), orders.command("Create", revised), revision)
    known = {
        "revision": vars(revision),
        "states": {id_: json.loads(shop.call("show", "order", id_)) for id_ in (plain, revised)},
        "files": shop.files("shop/persistence/migrations/*.py"),
        "messages": [],
    }
    return Recording(known, _dump(system))


def _play_service(system: System, root: Path) -> Recording:
    with closing(Bank(system)) as bank:
        shop = _begin_project(system, root, "wallet_component.py", BANK=bank.name)
        return ServiceScene(system, shop, bank).play()


def _begin_project(system: System, root: Path, component: str, **settings: str) -> Shop:
    """Let the release make a project, whose `component.py` is this file."""
    parent = system.folder / system.name
    parent.mkdir()
    words = "init", "shop", "--component", "https://git.test/ddd"
    system.call(*words, root=parent, PYTHONPATH=str(root))
    shutil.copy(Path(__file__).with_name(component), parent / "shop/shop/component.py")
    system.module = "shop"
    return Shop(system, parent / "shop", root, **settings)


def _record(
    stem: str, play: Callable[[System, Path], Recording], system: System, root: Path
) -> dict[str, str]:
    """Play one scene on one kind of database, and return its two files."""
    with closing(system):
        known, dump = play(system, root)
        content = {"recorded_at": datetime.now(UTC).isoformat(timespec="seconds"), **known}
        files = {f"{stem}.json": json.dumps(content, indent=1), f"{stem}.sql": dump}
    return {
        name: _anywhere(text, system, root).replace(system.name, NAME)
        for name, text in files.items()
    }


def _anywhere(text: str, system: System, root: Path) -> str:
    """Return it without the paths of this machine, which are in tracebacks."""
    for folder in (root, system.folder / system.name / "shop"):
        text = text.replace(f"{folder}/", "")
    text = text.replace(sys.prefix, "/usr").replace(sys.base_prefix, "/usr")
    assert str(system.folder) not in text
    return text


def _dump(system: System) -> str:
    url = system.database_url
    if url.startswith("sqlite"):
        with closing(sqlite3.connect(url.removeprefix("sqlite:///"))) as connection:
            return "\n".join(connection.iterdump())
    programs = postgresql_programs()
    assert programs, "pg_dump is not installed"
    options = ("--inserts", "--no-owner", "--no-privileges")
    words = [programs / "pg_dump", *options, url.replace("+psycopg", "")]
    dump = subprocess.run(words, check=True, capture_output=True, text=True).stdout
    return "\n".join(lines(dump))


if __name__ == "__main__":
    main(sys.argv[1])
