"""Dead letters of publications, their replay, and `forget`."""

import json
import subprocess

import pytest

from tests.support.health import metric
from tests.support.publications import SAMPLE, TABLE, bus_of
from tests.support.waiting import hold, wait_for
from worker.tooling.dev.ports import find_free_port


def call(bus, *arguments):
    return bus.system.call(*arguments, **SAMPLE)


def letters(bus, *options):
    return json.loads(call(bus, "dead", "list", "--json", *options))


def test_one_that_reaches_no_queue_is_counted_and_only_a_mandatory_one_is_kept(bus):
    bus.declare()
    port = find_free_port()
    bus.start("consume")
    # Only their headers tell these apart, and the broker returns the second and the third.
    same = {"message_id": "same", "type": "Set", "mandatory": True}
    bus.publish(same | {"headers": {"kind": "gauge"}, "body": {"gauge": 0, "value": 0}}, gauge_id=0)
    bus.publish(same | {"body": {"gauge": 1, "value": 0}})
    bus.publish({"body": {"gauge": 2, "value": 0}, "mandatory": False}, gauge_id=2)
    bus.wait_until_unsent(3)
    bus.start("relay", HTTP_PORT=str(port)).wait_for_log("no queue takes this publication")
    wait_for(lambda: metric(port, "returned_total", 'kind="publication"') == 2, "both returns")
    assert metric(port, "unsendable_total", 'kind="publication"') == 1
    (letter,) = letters(bus, "--aggregate", "1", "--aggregate-type", "gauge")
    assert (letter["kind"], letter["type"]) == ("unsendable", "Set")
    assert not letters(bus, "--aggregate", "0", "--aggregate-type", "gauge")

    with bus.channel() as channel:
        channel.queue_bind(bus.name(), bus.name(), arguments={})
        call(bus, "dead", "replay", str(letter["id"]))
        wait_for(lambda: bus.system.waiting(bus.name()) == 2, "the replay")
        _, (_, properties, body) = (channel.basic_get(bus.name()) for _ in range(2))
    assert (body, properties.message_id, properties.headers) == (
        b'{"gauge":1,"value":0}',
        "same",
        {},
    )
    assert not letters(bus)


@pytest.mark.parametrize("properties", ['{"priority": "high"}', '{"unknown": 1}', "[]"])
def test_a_row_that_cannot_be_sent_becomes_a_dead_letter_and_the_next_ones_go_on(bus, properties):
    bus.declare()
    bus.start("consume")
    bus.publish({}, gauge_id=0)
    bus.wait_until_unsent(1)
    bus.system.execute(f"UPDATE {TABLE} SET properties = '{properties}'".replace(":", r"\:"))
    bus.set_values(1, 2)
    bus.start("relay").wait_for_log("publications cannot be sent and are set aside")
    bus.wait_for_values(1, 2)
    assert [each["kind"] for each in letters(bus)] == ["unsendable"]


@pytest.mark.parametrize(
    "person", [["Lovelace"], ["1", "--aggregate-type", "gauge"]], ids=["text", "aggregate"]
)
def test_forget_waits_for_unsent_publications_and_erases_those_that_were_set_aside(
    either_system, person
):
    with bus_of(either_system) as bus:
        bus.start("consume")
        bus.publish({"body": b"<name>Lovelace</name>".hex()}, {"routing_key": "to.Lovelace"})
        bus.publish({"headers": {"name": "Ada Lovelace"}})
        bus.publish({"body": {"name": "Babbage", "amount": 1}}, gauge_id=2)
        bus.publish({"exchange": bus.name("second")}, gauge_id=3)
        bus.wait_until_unsent(1, "second")
        bus.start("relay")
        wait_for(lambda: not either_system.count("outbox"), "the outcomes")
        with pytest.raises(subprocess.CalledProcessError) as refusal:
            call(bus, "forget", *person, "--yes", "--wait", "0")
        assert f"{TABLE}: 3 (publications are sent first)" in refusal.value.stdout
        assert "`doctor` names the cause" in refusal.value.stderr

        assert "Set 4 publications aside" in call(bus, "set-aside", bus.name(), "--yes")
        assert (bus.unsent(), bus.unsent("second")) == (0, 1)
        assert either_system.count("audit", "action = 'set-aside'") == 1
        either_system.execute("DELETE FROM inbox")  # as its retention does
        assert not json.loads(call(bus, "forget", "bus", "--dry-run", "--json"))["rows"]
        assert "Forgotten" in call(bus, "forget", *person, "--yes")
        ((body,),) = either_system.query("SELECT body FROM dead_letters")
        assert b"Babbage" in body


def test_setting_aside_asks_first_and_says_if_there_is_nothing(bus):
    assert "No publications wait" in call(bus, "set-aside", "")
    bus.start("consume")
    bus.publish({})
    bus.wait_until_unsent(1)
    with pytest.raises(subprocess.CalledProcessError) as refusal:
        call(bus, "set-aside", bus.name())
    assert "Turn 1 publication" in refusal.value.stdout
    assert bus.unsent() == 1


def test_a_relay_that_may_not_delete_publications_does_not_send_them_again_and_again(bus):
    bus.declare()
    bus.system.execute(f"REVOKE DELETE ON {TABLE} FROM tests_worker")
    try:
        bus.start("consume")
        bus.set_values(1, 2)
        bus.start("relay").wait_for_log(f"permission denied for table {TABLE}")
        hold(2.5, lambda: bus.count_repeats() == 0)
    finally:
        bus.system.execute(f"GRANT DELETE ON {TABLE} TO tests_worker")
    bus.wait_for_values(1, 2)
