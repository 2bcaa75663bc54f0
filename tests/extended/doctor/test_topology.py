"""What the doctor says of the broker, as far as each RabbitMQ tells of it."""

from typing import Any

import pytest

from tests.support.component import settings
from tests.support.doctor import with_code
from worker.amqp.declarations import queue_and_exchange_declarations
from worker.amqp.topology import DeclarationStatus
from worker.operations.doctor import broker as broker_checks
from worker.operations.doctor import policies as policies_checks
from worker.operations.doctor import queues
from worker.operations.doctor import queues as queues_checks
from worker.operations.doctor.findings import CheckFinding
from worker.runtime.exceptions import ManagementApiError

OURS = settings()
_, _, COMMANDS = queue_and_exchange_declarations(OURS)
ARGUMENTS = {
    declaration.name: declaration.arguments for declaration in queue_and_exchange_declarations(OURS)
}
FLAG = "stream_queue"


class Pages:
    """Stands for the management API, which says `more` of each queue; or refuses with a code."""

    def __init__(self, code: int | None = None, bound: int = 1, **more: Any) -> None:
        self._code = code
        self._bound = bound
        self._more = more

    def get_in_vhost(self, kind: str, name: str, *more: str) -> Any:
        if kind == "exchange" and not more:
            return {"name": name}
        if kind == "exchange":
            assert more == ("bindings", "source")
            return [{}] * self._bound
        page = {"name": name, "arguments": ARGUMENTS[name], "policy": "theirs"}
        return {**page, "operator_policy": None, **self._said()}

    def get(self, path: str) -> Any:
        assert path == "feature-flags"
        return [{"name": "quorum_queue", "state": "enabled"}, {"name": FLAG, **self._said()}]

    def _said(self) -> dict[str, Any]:
        if self._code:
            raise ManagementApiError("it says no", self._code)
        return self._more


@pytest.fixture
def blind(monkeypatch):
    """Nothing may be looked at, as on RabbitMQ 4.3 without the configure right."""
    monkeypatch.setattr(
        queues.topology,
        "inspect_declaration",
        lambda _, declaration: DeclarationStatus(declaration, None),
    )


def test_the_management_api_tells_it(blind):
    pages = Pages(messages_ready=3, consumers=2)
    assert queues.read_queue_or_exchange_state(None, COMMANDS, pages) == DeclarationStatus(
        COMMANDS, True, 3, 2
    )


def test_what_the_management_api_does_not_know_is_missing(blind):
    assert queues.read_queue_or_exchange_state(None, COMMANDS, Pages(404)).exists is False


def test_any_other_answer_is_none(blind):
    with pytest.raises(ManagementApiError):
        queues.read_queue_or_exchange_state(None, COMMANDS, Pages(500))


def test_without_it_nobody_says_that_all_is_well(blind):
    seen = queues.read_queue_or_exchange_state(None, COMMANDS, None)
    (finding,) = queues_checks.check_queue_existence_and_usage(seen, OURS)
    assert (finding.state, finding.code) == ("unknown", "command-queue-unchecked")


def examined(pages: Pages) -> list[CheckFinding]:
    return list(policies_checks.check_queue_policies_and_bindings(pages, OURS))


def harmed(pages: Pages) -> list[tuple[str, str]]:
    """Return how bad it is, and for what."""
    found = [f for f in examined(pages) if f.state != "ok"]
    return [(f.state, next((n for n in ARGUMENTS if f"{n!r}" in f.sentence), "")) for f in found]


QUEUE, BACKSTOP = ("wrong", "tests.commands"), ("wrong", "tests.commands.dead")


@pytest.mark.parametrize(
    ("definition", "harms"),
    [
        ({}, []),
        ({"overflow": "drop-head"}, []),
        ({"message-ttl": 60_000}, [QUEUE, BACKSTOP]),
        ({"expires": 60_000}, [QUEUE, BACKSTOP]),
        ({"delivery-limit": 5}, [QUEUE, BACKSTOP]),
        ({"delivery-limit": 30}, [BACKSTOP]),
        ({"delivery-limit": -1}, []),
        ({"delivery-limit": 2**31 - 1}, []),
        ({"consumer-timeout": 300_000}, [QUEUE, BACKSTOP]),
        ({"consumer-timeout": 600_000}, []),
        ({"delayed-retry-type": "disabled", "delayed-retry-min": 1000}, []),
        ({"delayed-retry-type": "all"}, [("warning", "tests.commands")]),
        ({"delayed-retry-type": "returned"}, [("warning", "tests.commands")]),
        ({"max-length": 9}, [("warning", name) for _, name in (QUEUE, BACKSTOP)]),
    ],
)
def test_what_a_policy_does_depends_on_its_setting_and_the_queue(definition, harms):
    assert harmed(Pages(effective_policy_definition=definition)) == harms


def test_a_queue_that_is_missing_has_no_policy():
    assert harmed(Pages(404)) == []


def test_events_that_nobody_hears_are_told():
    assert harmed(Pages(bound=0)) == [("warning", "tests.events")]


def of_priorities(**counts: Any) -> list[tuple[str, str]]:
    found = examined(Pages(**counts))
    return [
        (f.state, f.sentence)
        for code in ("mixed-priorities", "default-priorities")
        for f in with_code(found, code)
    ]


@pytest.mark.parametrize(
    ("counts", "seen"),
    [
        (
            {"messages_by_priority": {"0": 2, "4": 3, "9": 1}},
            "2 with priority 0, 1 with priority 9",
        ),  # 4.3
        (
            {"messages_ready_high": 1200, "messages_ready_normal": 3},
            "1,200 with priority 5 or more",
        ),  # 4.0
    ],
)
def test_commands_of_another_priority_are_counted(counts, seen):
    ((state, sentence),) = of_priorities(**counts)
    assert state == "warning"
    assert f"{OURS.command_queue!r}: {seen}." in sentence


@pytest.mark.parametrize(
    "counts",
    [{"messages_by_priority": {"4": 3}}, {"messages_by_priority": {}}, {"messages_ready_high": 0}],
)
def test_with_priority_4_or_none_the_order_is_that_of_arrival(counts):
    ((state, _),) = of_priorities(**counts)
    assert state == "ok"


def test_events_of_another_priority_are_counted_too():
    pages = Pages(messages_by_priority={"0": 2, "4": 3})
    _, finding = policies_checks.check_subscription_queue_policy(pages, OURS.command_queue)
    assert (finding.state, finding.code) == ("warning", "mixed-priorities")
    assert "order of events" in finding.sentence
    assert "2 with priority 0" in finding.sentence


def test_a_broker_that_knows_no_priorities_is_asked_for_none():
    assert of_priorities() == []


@pytest.mark.parametrize(
    ("pages", "state"),
    [
        (Pages(state="enabled"), "ok"),
        (Pages(state="disabled"), "wrong"),
        (Pages(401), "warning"),  # it answers administrators alone
    ],
)
@pytest.mark.parametrize("version", ["3.10.8", "3.11.28"])
def test_without_the_flag_dead_letters_may_be_lost(version, pages, state):
    (finding,) = broker_checks.check_rabbitmq_feature_flags(pages, version)
    assert finding.state == state
    assert FLAG in finding.sentence


def test_later_versions_do_not_start_without_it():
    assert not [*broker_checks.check_rabbitmq_feature_flags(Pages(state="disabled"), "3.12.0")]


@pytest.mark.parametrize(
    ("version", "state"), [("3.9.29", "wrong"), ("3.10.8", "ok"), ("4.3.6", "ok")]
)
def test_a_broker_that_cannot_dead_letter_safely_is_too_old(version, state):
    assert broker_checks.check_broker_version(version, OURS).state == state
