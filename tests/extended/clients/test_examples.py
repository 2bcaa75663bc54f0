"""The examples of clients, one of which a new aggregate's own is made from."""

import subprocess
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.clients import LANGUAGES, clients_of, table_of
from tests.support.foreign import SentCommand
from tests.support.project import PYTHON, ROOT
from tests.support.system import System
from tests.support.waiting import wait_for

VALUES = [f"value {number}" for number in range(100)]


def test_the_client_hears_events_and_replies_of_its_commands(
    system: System, tmp_path: Path
) -> None:
    component = system.start("run", AGGREGATES="worker.aggregates")
    for working in ("consuming", "relaying"):
        component.wait_for_log(working)
    said = subprocess.run(
        [PYTHON, "-W", "error", ROOT / "examples" / "entity.py", system.amqp_url, system.name],
        cwd=tmp_path,
        check=True,
        capture_output=True,
        text=True,
        timeout=60,
    ).stdout
    heard = [line.split(maxsplit=3)[:3] for line in said.splitlines()]
    for kind in ("event", "reply"):
        assert [line[1:] for line in heard if line[0] == kind] == [
            ["entity.Created", "1"],
            ["entity.Updated", "2"],
            ["CommandRejected", "-"],
        ]


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_sender_that_is_killed_loses_no_command_and_keeps_their_order(
    language: str, system: System, tmp_path: Path
) -> None:
    system.delete_queue()
    with clients_of(system, tmp_path) as clients:
        sender = clients.sender(language)
        sender.start(*VALUES)
        wait_for(lambda: "there is no queue" in sender.complaints, "a returned command")
        sender.kill()
        system.declare()
        sender.start("last")
        sender.wait_until_done()
        system.work(AGGREGATES="worker.aggregates")
        # Whoever is created after its change keeps version 1.
        expected = {id: (2, value) for id, value in sender.sent().items()}
        assert sorted(value for _, value in expected.values()) == sorted([*VALUES, "last"])
        wait_for(lambda: table_of(system) == expected, "the entities as they were sent")


def test_followers_have_the_component_s_table_whatever_they_have_missed(
    system: System, tmp_path: Path
) -> None:
    system.work(AGGREGATES="worker.aggregates", ALLOWED_SENDERS="SendSnapshot=guest")
    with clients_of(system, tmp_path) as clients:
        sender = clients.sender("py")
        followers = [clients.follower(language) for language in LANGUAGES]

        def send(*values: str) -> None:
            sender.start(*values)
            sender.wait_until_done()
            count = len(sender.sent())
            wait_for(lambda: system.count("entities", "version = 2") == count, "the entities")

        def all_agree() -> bool:
            tables = [follower.followed() for follower in followers]
            return all(table == table_of(system) for table in tables)

        send(*VALUES)
        for follower in followers:
            follower.start()
        wait_for(all_agree, "the state from before they came")
        for follower in followers:
            follower.kill()
            system.delete_queue(follower.queue())
        send("while they have no queue")
        for follower in followers:
            follower.start()
        wait_for(all_agree, "the state without a queue")
        for follower in followers:
            system.delete_queue(follower.queue())
        send("while they declare it anew")
        wait_for(all_agree, "the state after their queues were deleted")


@pytest.mark.long
def test_followers_ask_for_an_event_that_stays_missing(system: System, tmp_path: Path) -> None:
    system.work(AGGREGATES="worker.aggregates", ALLOWED_SENDERS="SendSnapshot=guest")
    with clients_of(system, tmp_path) as clients:
        sender = system.sender()
        followers = [clients.follower(language) for language in LANGUAGES]
        for follower in followers:
            follower.start()
        entity_id = str(uuid4())
        sender.send([command("Create", entity_id)])
        expected = {entity_id: (1, None)}
        for follower in followers:
            wait_for(follower.is_complete, "the snapshot")
            wait_for(lambda table=follower.followed: table() == expected, "the entity")
            follower.kill()
        sender.send([command("UpdateValue", entity_id, value="lost")])
        for follower in followers:
            system.take(follower.queue(), "entity.Updated")
        sender.send([command("UpdateValue", entity_id, value="blue")])
        for follower in followers:
            follower.start()
            wait_for(lambda table=follower.followed: table() == {entity_id: (3, "blue")}, "blue")


def test_followers_without_the_right_to_a_snapshot_say_what_to_do(
    system: System, tmp_path: Path
) -> None:
    system.work(AGGREGATES="worker.aggregates")
    with clients_of(system, tmp_path) as clients:
        for language in LANGUAGES:
            follower = clients.follower(language)
            follower.start()
            advice = "Ask the component's owner for SendSnapshot=guest in ALLOWED_SENDERS."
            wait_for(lambda it=follower, words=advice: words in it.complaints, "the advice")


def command(name: str, entity_id: str, **fields: str) -> SentCommand:
    return SentCommand(
        f"entity.{name}", {"command_id": str(uuid4()), "entity_id": entity_id, **fields}
    )
