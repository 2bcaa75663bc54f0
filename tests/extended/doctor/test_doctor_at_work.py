"""The doctor beside a component that works, as people and programs call it."""

import json
import signal
import subprocess

from persistence.engine.database import Database
from persistence.processes.reports import list_processes
from tests.support import interpreter
from tests.support.doctor import with_code
from tests.support.foreign import create
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port


def doctor(system: System, *options: str, **settings: str) -> subprocess.CompletedProcess[str]:
    return interpreter.run(["worker", "doctor", *options], {**system._environment, **settings})


def test_all_is_well_while_it_works_and_a_missing_relay_is_not(system):
    port = find_free_port()
    consumer = system.start("consume", HTTP_PORT=str(port))
    consumer.wait_for_log("consuming")
    system.sender().send([create()])
    wait_for(lambda: system.count("outbox") == 1, "the event in the outbox")
    without_relay = doctor(system)
    assert without_relay.returncode == 1
    assert "No relay is active. Events and replies in the outbox: 1." in without_relay.stdout
    relay = system.start("relay")
    relay.wait_for_log("relaying")
    wait_for(lambda: system.count("outbox") == 0, "the event published")
    well = doctor(system, "--json", HTTP_PORT=str(port))
    report = json.loads(well.stdout)
    unseen = [one["code"] for one in report["findings"] if one["state"] == "unknown"]
    assert set(unseen) <= {"no-management-api"}  # if MANAGEMENT_URL has none
    assert well.returncode == report["exit_code"] == (2 if unseen else 0), report
    assert with_code(report["findings"], "process-ready", f"port {port} ")
    assert with_code(report["findings"], "consumer-attached", f"'{system.queue}': 1.")
    assert with_code(report["findings"], "relay-active")
    assert well.stderr == ""


def test_a_process_that_is_killed_has_gone_and_one_that_stops_has_left(system):
    killed, relay = system.start("consume"), system.start("relay")
    with Database(system.database_url) as database:

        def known() -> dict[str, str]:
            return {one.role: one.state for one in list_processes(database, system.name)}

        wait_for(lambda: known().get("relay") == "active" and len(known()) == 2, "both")
        assert relay.stop() == 0, relay.log()
        killed.signal(signal.SIGKILL)
        killed.wait()
        system.execute("UPDATE processes SET seen_at = seen_at - interval '31 s'")
        assert known() == {"consumer": "gone", "relay": "stopped"}
    findings = json.loads(doctor(system, "--json").stdout)["findings"]
    assert with_code(findings, "processes-crashed", "1 process ")
