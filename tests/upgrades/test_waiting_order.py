"""This release and the previous one apply each other's waiting commands in the same order."""

from collections.abc import Callable
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.foreign import SentCommand
from tests.support.system import ROOT, Process, System
from tests.support.waiting import wait_for
from tests.upgrades.commands import create, update

HOUR_MS = 3_600_000


class Writer:
    """Lets one release store waiting commands of each kind, for three aggregates.

    Attributes:
        blocked: Has a wait list, which a replay, a dated command and new commands have joined.
        dated: Has only commands with a date.
        replayed: Has only replays.
    """

    def __init__(self, system: System, root: Path) -> None:
        self._system = system
        self._root = root
        self._sender = system.sender()
        self.blocked, self.dated, self.replayed = (str(uuid4()) for _ in range(3))

    def write(self) -> dict[str, list[SentCommand]]:
        """Return the waiting commands of each aggregate, in the order in which they must run."""
        joining_replay = update(self.blocked, "bug, replayed")
        replays = [update(self.replayed, f"bug, replay {number}") for number in range(3)]
        self._make_dead_letters([joining_replay, *reversed(replays)])

        consumer = self._start_consumer(RETRY_DELAYS="3600")
        dates = [
            update(self.dated, f"in {hours} hours", headers={"x-delay": hours * HOUR_MS})
            for hours in (1, 2, 3)
        ]
        far_date = update(self.blocked, "far date", headers={"x-delay": 2 * HOUR_MS})
        self._sender.send([*reversed(dates), far_date])
        wait_list = self._make_wait_list(joining_replay)
        assert consumer.stop() == 0, consumer.log()

        for command in replays:
            self._replay(command)
        return {self.blocked: [*wait_list, far_date], self.dated: dates, self.replayed: replays}

    def _make_dead_letters(self, commands: list[SentCommand]) -> None:
        consumer = self._start_consumer(MAX_ATTEMPTS="1")
        self._sender.send([*map(create, (self.blocked, self.dated, self.replayed)), *commands])
        wait_for(lambda: self._system.count("dead_letters") == len(commands), "dead letters", 60)
        assert consumer.stop() == 0, consumer.log()

    def _make_wait_list(self, dead_command: SentCommand) -> list[SentCommand]:
        first = [update(self.blocked, value) for value in ("bug", "second", "third")]
        self._sender.send(first)
        self._wait_for_list_length(3)
        self._replay(dead_command)
        self._wait_for_list_length(4)
        near_date = update(self.blocked, "near date", headers={"x-delay": 100})
        self._sender.send([near_date])
        self._wait_for_list_length(5)
        last = [update(self.blocked, f"joined {number}") for number in range(3)]
        self._sender.send(last)
        self._wait_for_list_length(8)
        return [*first, dead_command, near_date, *last]

    def _wait_for_list_length(self, length: int) -> None:
        in_list = f"line = '{self.blocked}'"
        wait_for(lambda: self._system.count("retries", in_list) == length, f"{length} rows", 60)

    def _replay(self, command: SentCommand) -> None:
        query = "SELECT id FROM dead_letters WHERE command_id = :id"
        ((letter_id,),) = self._system.query(query, id=command.command_id)
        self._system.call("dead", "replay", str(letter_id), root=self._root)

    def _start_consumer(self, **settings: str) -> Process:
        module = "tests.support.misbehaving"
        return self._system.start("consume", module=module, root=self._root, **settings)


def let_four_hours_pass(system: System) -> None:
    """Move all times of waiting commands back, so that they are due and keep their order."""
    system.execute("UPDATE retries SET place = place - 4 * 3600 * 1e6")
    system.execute(
        "UPDATE retries SET due_at = due_at - interval '4 hours' WHERE due_at < '9000-01-01Z'"
    )


@pytest.mark.parametrize("written_by", ["this release", "the previous release"])
def test_waiting_commands_of_one_release_are_applied_in_order_by_the_other(
    written_by: str,
    old: Path,
    make_bare_system: Callable[[str], System],
    migrated_postgresql_url: str,
) -> None:
    system = make_bare_system(migrated_postgresql_url)
    system.call("declare")
    subscriber = system.subscriber()
    writer_root, reader_root = (ROOT, old) if written_by == "this release" else (old, ROOT)
    writer = Writer(system, writer_root)
    expected = writer.write()
    assert system.count("retries") == sum(map(len, expected.values()))

    let_four_hours_pass(system)
    for entity, sent in expected.items():
        sent.append(update(entity, "from the queue"))
    system.sender().send([sent[-1] for sent in expected.values()])
    for role in ("consume", "relay"):
        system.start(role, root=reader_root)

    def applied_ids(entity: str) -> list[str]:
        events = [
            one for one in list(subscriber.heard) if one.headers.get("aggregate-id") == entity
        ]
        by_version = {one.headers["aggregate-version"]: one.body["command_id"] for one in events}
        return [by_version[version] for version in sorted(by_version) if version > 1]

    wait_for(
        lambda: all(len(applied_ids(entity)) == len(sent) for entity, sent in expected.items()),
        "the events of all commands",
        60,
    )
    for entity, sent in expected.items():
        values = {command.command_id: command.body["value"] for command in sent}
        assert [values[command_id] for command_id in applied_ids(entity)] == list(values.values())
    assert system.count("retries") == system.count("dead_letters") == 0
