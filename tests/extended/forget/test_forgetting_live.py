"""A person is forgotten while the component works, by real processes on real servers."""

from tests.support.foreign import create, update
from tests.support.system import System
from tests.support.waiting import wait_for

NAME = "Max Müller"
OF_PERSON = {"headers": {"user-id": NAME}, "app_id": NAME}


def test_a_person_is_forgotten_while_workers_and_relay_go_on(either_system: System) -> None:
    system = either_system
    consumer = system.start("consume", module="tests.support.misbehaving", RETRY_DELAYS="3600")
    system.start("relay")
    thing = create()
    ids = thing.body["thing_id"]
    values = NAME, f"bug, {NAME}", None
    commands = [thing, *(update(ids, value, **OF_PERSON) for value in values)]
    system.sender().send(commands)
    wait_for(lambda: system.count("inbox") == len(commands), "every command")
    assert consumer.stop() == 0, consumer.log()  # it says then who has sent
    system.start("consume")

    told = system.call("forget", NAME, "--yes")
    assert told.splitlines()[-2] == "Forgotten."
    assert "retries: 1 (waiting commands are cancelled)" in told
    assert "senders: 1 (deleted)" in told
    assert "Nothing to forget" in system.call("forget", NAME)

    states = "SELECT status, count(*) FROM inbox GROUP BY status ORDER BY status"
    known = system.query(states)
    assert known == [("applied", 2), ("failed", 2)]
    system.sender().send([*commands, create()])
    wait_for(lambda: system.count("inbox") == len(commands) + 1, "what came behind the repeats")
    assert system.query(states) == [("applied", 3), ("failed", 2)]
    assert system.count("dead_letters") == 0
    assert system.query("SELECT version FROM sample_things WHERE version > 1") == [(2,)]
