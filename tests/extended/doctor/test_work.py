"""What the doctor says of processes, asks at their health ports, and of causes on hold."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.operations.status import ConsumerProgress, read_work_status
from persistence.processes.reports import ProcessStatus
from persistence.processes.states import StatePeriod
from tests.support.component import component, settings
from tests.support.console import store_dead_letter, wrong
from tests.support.processes import SIGN
from worker.operations.actions import OperatorActions
from worker.operations.doctor.dead_letters import warn_if_held_dead_letter_groups_grew
from worker.operations.doctor.findings import CheckFinding
from worker.operations.doctor.processes import (
    check_consumer_processes,
    check_outbox_relay,
    check_readiness_endpoints,
    report_unknown_queue_consumers,
)
from worker.operations.doctor.queue_status import QueueStatus
from worker.operations.doctor.stalls import report_stalled_consumer
from worker.runtime.health_server import HealthServer, start_health_server
from worker.settings import Settings
from worker.tooling.dev.ports import find_free_port

NOW = datetime(2026, 1, 1, tzinfo=UTC)
STANDBY = ProcessStatus(**vars(SIGN), began_at=NOW, seen_at=NOW, hung_command=None, silent=1)
ACTIVE = replace(STANDBY, is_active=True)
RELAY = replace(ACTIVE, role="relay", name="relay")
WAITS = replace(ACTIVE, busy=0.95, waiting=0.6)
ONE = settings(single_active_consumer=True)
ALL = settings(single_active_consumer=False)


def found(
    *known: ProcessStatus, queued: int | None = None, own: Settings = ONE
) -> list[CheckFinding]:
    return list(check_consumer_processes(known, queued, own))


def bad(*known: ProcessStatus, **more: Any) -> list[str]:
    return [
        f"{finding.state} {finding.code}"
        for finding in found(*known, **more)
        if finding.state != "ok"
    ]


@pytest.mark.parametrize(
    ("known", "told"),
    [
        ([ACTIVE, STANDBY, RELAY], "2 consumers: 1 active, 1 standby."),
        ([ACTIVE], "1 consumer: 1 active, 0 standby."),
        ([STANDBY, STANDBY], "2 consumers: 0 active, 2 standby."),
    ],
)
def test_it_counts_who_works_and_who_stands_by(known, told):
    (finding,) = found(*known)
    assert (finding.state, finding.code, finding.sentence) == ("ok", "consumers-running", told)


def test_of_an_earlier_release_s_processes_nothing_is_known():
    assert found() == []


def test_those_that_have_gone_are_counted_and_the_latest_is_named():
    latest = replace(ACTIVE, silent=240, held=7)
    (finding,) = found(replace(RELAY, silent=900), latest)
    assert (finding.state, finding.code) == ("warning", "processes-crashed")
    assert "2 processes " in finding.sentence
    assert "consume-1 (process 12 on here), which last reported 4 min ago." in finding.sentence


def test_two_that_are_active_are_wrong_where_one_should_be():
    assert bad(ACTIVE, ACTIVE) == ["wrong several-active-consumers"]
    assert bad(ACTIVE, ACTIVE, own=ALL) == []
    assert bad(ACTIVE, replace(ACTIVE, silent=8)) == [], "one may have died just now"


def test_an_active_consumer_whose_handlers_wait_while_commands_do_is_advised_lanes():
    (_, finding) = found(WAITS, STANDBY, queued=1200)
    assert (finding.state, finding.code) == ("warning", "slow-handlers")
    assert "Ready: 1,200." in finding.sentence
    assert "`LANES = 8`" in finding.remedy


@pytest.mark.parametrize(
    ("consumer", "queued", "own"),
    [
        (WAITS, 0, ONE),
        (WAITS, None, ONE),
        (WAITS, 1200, ALL),
        (replace(WAITS, busy=0.8), 1200, ONE),
        (replace(WAITS, waiting=0.4), 1200, ONE),
        (replace(WAITS, is_active=False), 1200, ONE),
    ],
)
def test_any_other_consumer_needs_none(consumer, queued, own):
    assert bad(consumer, queued=queued, own=own) == []


@pytest.mark.parametrize(
    ("consumers", "known", "is_told"),
    [
        (2, [ACTIVE, STANDBY, RELAY], True),
        (1, [STANDBY], True),
        (1, [], True),
        (1, [ACTIVE, STANDBY], False),
        (3, [ACTIVE, ACTIVE, ACTIVE], False),
        (0, [], False),
        (0, [ACTIVE], False),
        (2, [ACTIVE, replace(STANDBY, silent=40)], False),  # the broker has not missed it yet
        (2, [ACTIVE, replace(ACTIVE, silent=400)], True),
    ],
)
def test_a_consumer_of_the_queue_that_is_none_of_ours_is_a_stranger(consumers, known, is_told):
    findings = report_unknown_queue_consumers(QueueStatus(0, consumers), known, ONE)
    assert [(f.state, f.code) for f in findings] == [("wrong", "unknown-consumer")] * is_told
    assert all("from the queue 'tests.commands'" in finding.sentence for finding in findings)


def test_a_consumer_that_waits_to_take_over_is_reported_and_no_other_program_is_blamed():
    waiting = replace(STANDBY, spans=[StatePeriod("waiting to take over the queue", 9)])
    assert report_unknown_queue_consumers(QueueStatus(5, 1, 0, ()), [waiting], ONE) == []
    (finding,) = (each for each in found(waiting) if each.state != "ok")
    assert (finding.state, finding.code) == ("wrong", "takeover-pending")
    assert "for 10 s" in finding.sentence


@pytest.mark.parametrize(
    ("nodes_down", "state", "code", "words"),
    [
        (("rabbit@b",), "warning", "lost-consumer-counted", "rabbit@b"),
        (None, "wrong", "unknown-consumer", "Either a broker node is down"),
        ((), "wrong", "unknown-consumer", "Another program"),
    ],
)
def test_a_surplus_consumer_may_be_that_of_a_node_that_is_down(nodes_down, state, code, words):
    (finding,) = report_unknown_queue_consumers(QueueStatus(0, 2, 0, nodes_down), [ACTIVE], ONE)
    assert (finding.state, finding.code) == (state, code)
    assert words in finding.sentence


STUCK = replace(ACTIVE, held=3, spans=[StatePeriod("stuck in command 7", 39)])
FROZEN = replace(ACTIVE, silent=12)
WHO = "consume-1 (process 12 on here) has been"


@pytest.mark.parametrize(
    ("known", "queue", "idle", "told"),
    [
        (
            [STUCK, STANDBY],
            QueueStatus(21, 1, 200),
            40,
            f"{WHO} stuck in command 7 for 40 s. The last command was applied 87 s ago."
            " Ready: 21. Unacknowledged: at least 200.",
        ),
        (
            [STUCK],
            QueueStatus(21, 1),
            40,
            "Ready: 21. Unacknowledged: at least 3.",
        ),
        (
            [FROZEN],
            QueueStatus(0, 1),
            13,
            f"{WHO} unresponsive for 12 s. The last command was applied 87 s ago."
            " Ready: 0. Unacknowledged: unknown.",
        ),
        (
            [FROZEN, ACTIVE],
            QueueStatus(0, 2, 1),
            0,
            f"{WHO} unresponsive",
        ),
        ([FROZEN, ACTIVE], QueueStatus(0, 1, 0), 0, None),  # it is dead, and the broker knows
        (
            [FROZEN],
            QueueStatus(0, 1, 50),
            0,
            None,
        ),  # on SQLite, its own batches keep it from saying more
        ([ACTIVE, replace(STANDBY, silent=12)], QueueStatus(5, 1, 5), 3600, None),
        ([STUCK], None, 40, None),
    ],
)
def test_a_consumer_that_has_commands_and_applies_none_stands_still(
    sqlite, known, queue, idle, told
):
    work = replace(read_work_status(sqlite, "tests"), processes=known, idle=idle)
    progress = ConsumerProgress(work.at - timedelta(seconds=87), {})
    findings = list(report_stalled_consumer(work, progress, queue, ONE))
    assert [(f.state, told in f.sentence) for f in findings] == [("wrong", True)] * bool(told)
    code = "consumer-unresponsive" if FROZEN in known else "consumer-stalled"
    assert [finding.code for finding in findings] == [code] * bool(told)


CUT_OFF = replace(RELAY, is_active=False, spans=[StatePeriod("without the broker", 8)])


@pytest.mark.parametrize(
    ("known", "has_lock", "code", "told"),
    [
        (
            [CUT_OFF],
            False,
            "relay-blocked",
            "relay (process 12 on here) has been disconnected from RabbitMQ",
        ),
        ([CUT_OFF, RELAY], True, "relay-active", ""),
        (
            [replace(RELAY, silent=9)],
            True,
            "relay-blocked",
            "has been unresponsive for 9 s. Events and replies in the outbox: 2.",
        ),
        ([replace(RELAY, silent=9)], False, "no-relay", "outbox: 2."),
    ],
)
def test_a_relay_that_runs_and_cannot_work_is_not_called_missing(
    sqlite, known, has_lock, code, told
):
    now = {"processes": known, "relay_works": has_lock, "outbox": 2, "oldest_event": 9}
    finding = check_outbox_relay(replace(read_work_status(sqlite, "tests"), **now))
    assert finding.code == code
    assert told in finding.sentence


class Saying:
    """Stands for what a process says of itself."""

    def __init__(self, reasons: str | None) -> None:
        self._reasons = reasons

    def why_not_ready(self) -> str | None:
        return self._reasons

    def why_not_live(self) -> str | None:
        return None


@pytest.fixture
def process() -> Any:
    servers: list[HealthServer] = []

    def start(reasons: str | None) -> int:
        servers.append(start_health_server(Saying(reasons), "127.0.0.1", find_free_port()))
        return servers[-1].server_address[1]

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


def said(port: int | None, host: str = "127.0.0.1") -> list[tuple[str, str, str]]:
    own = settings(http_port=port, http_host=host)
    return [(f.state, f.code, f.sentence) for f in check_readiness_endpoints(own)]


def test_a_process_that_lives_and_does_not_work_is_told_with_its_reasons(process):
    port = process("not connected to the broker\nthe database is not usable")
    reasons = "not connected to the broker; the database is not usable"
    assert said(port) == [
        (
            "wrong",
            "process-not-ready",
            f"The process at port {port} is not ready. Reason: {reasons}.",
        )
    ]


@pytest.mark.parametrize("host", ["127.0.0.1", "0.0.0.0"])
def test_a_process_that_works_is_well(process, host):
    port = process(None)
    assert said(port, host) == [("ok", "process-ready", f"The process at port {port} is ready.")]


def test_nobody_is_asked_where_no_port_is_set():
    assert said(None) == []


def test_processes_elsewhere_are_no_finding():
    assert said(find_free_port()) == []


def test_a_cause_that_has_grown_since_its_hold_tells_how_much_whose_it_is_and_until_when(
    sqlite: Database,
):
    groups = DeadLetterGroups(sqlite, "tests")

    def told() -> list[str]:
        return [
            one.sentence
            for one in warn_if_held_dead_letter_groups_grew(
                groups, read_work_status(sqlite, "tests")
            )
        ]

    for _ in range(2):
        store_dead_letter(sqlite, wrong())
    assert told() == []
    (group,) = groups.largest(1)
    hold = {"on_hold": True, "owner": "ann", "held_until": timedelta(hours=8)}
    OperatorActions(component(sqlite), "ann").annotate_group(group.id, hold)
    assert told() == []
    store_dead_letter(sqlite, wrong())
    (sentence,) = told()
    (held,) = groups.largest(1)
    assert "3 dead letters with the same cause. Kind: invalid" in sentence
    assert f"is on hold until {held.held_until:%Y-%m-%d %H:%M} UTC, grown from 2" in sentence
    assert "Owner: ann. Reason: value: Not a valid string." in sentence
