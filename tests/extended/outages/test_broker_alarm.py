"""The log and the doctor name an alarm of the broker."""

import json

import pytest

from tests.sample.with_publications import SUFFIXES
from tests.support.publications import TABLE, bus_of
from tests.support.system import running_system
from tests.support.waiting import wait_for

# The command of rabbitmqctl that sets a limit, with a value that raises the alarm, and a usual one.
LIMITS = {
    "memory": (["set_vm_memory_high_watermark", "absolute"], "1MB", "1GB"),
    "disk": (["set_disk_free_limit"], "1000000GB", "50MB"),
}


def problems(bus, management_url):
    doctor = bus.start("doctor", "--json", MANAGEMENT_URL=management_url)
    doctor.wait()
    findings = json.loads(doctor.log())["findings"]
    return {each["code"]: each for each in findings if each["state"] != "ok"}


@pytest.mark.parametrize("resource", LIMITS)
def test_an_alarm_is_named_and_nothing_is_given_up(
    managed_broker, migrated_postgresql_url, tmp_path, resource
):
    node, api = managed_broker.node, managed_broker.management
    command, alarming, usual = LIMITS[resource]
    with (
        running_system(node.url, migrated_postgresql_url, tmp_path) as system,
        bus_of(system) as bus,
    ):
        for suffix in SUFFIXES:
            bus.declare(suffix)
        bus.start("consume")
        bus.set_values(1, 2)
        bus.wait_until_unsent(2)
        system.execute(f"UPDATE {TABLE} SET stored_at = now() - interval '61 s'")
        node.ctl(*command, alarming)
        try:
            wait_for(lambda: resource in node.ctl("eval", "rabbit_alarm:get_alarms()."), "it")
            without_relay = problems(bus, api)
            relay = bus.start("relay")
            relay.wait_for_log(f"low on {resource}")
            is_reported = "CAST(spans AS text) LIKE '%alarm%'"
            wait_for(lambda: system.count("processes", is_reported), "the relay's report")
            found = problems(bus, api)
        finally:
            node.ctl(*command, usual)
        assert f"low on {resource}" in without_relay["broker-alarm"]["sentence"]
        assert next(iter(found)) == "broker-alarm"
        assert "alarm" in found["relay-blocked"]["sentence"]
        assert "Free memory or disk space" in found["relay-blocked"]["way_out"]
        assert "publications-late" in found
        assert not any("set-aside" in each["way_out"] for each in found.values())

        relay.wait_for_log("the broker no longer blocks publishing")
        bus.wait_for_values(1, 2)
        assert relay.log().count(f"low on {resource}") == 1
        assert "broker-alarm" not in problems(bus, api)
