"""The checker detects every mutant, and reports nothing for the unchanged worker."""

from collections.abc import Callable

import pytest

from tests.chaos import scenarios
from tests.support.checker import Report
from tests.support.system import System

pytestmark = pytest.mark.long


SCENARIOS: dict[str, tuple[Callable[[System, str], Report], str]] = {
    "ack_before_commit": (scenarios.a_consumer_that_dies, "lost"),
    "publish_before_commit": (scenarios.a_consumer_that_dies, "doubled"),
    "no_inbox": (scenarios.commands_sent_twice, "doubled"),
    "relay_without_lock": (scenarios.two_relays, "doubled"),
    "consume_without_lock": (scenarios.two_consumers, "overtaken"),
    "no_watchdog": (scenarios.a_handler_that_hangs, "lost"),
    "delete_past_a_nack": (scenarios.a_queue_that_is_full_now_and_then, "out_of_order"),
    "rows_without_locks": (scenarios.a_retry_that_two_consumers_have, "doubled"),
    "back_after_a_read": (scenarios.a_database_that_only_reads_for_a_while, "wrongly_dead"),
    "rows_deleted_when_taken": (scenarios.a_consumer_that_dies_with_a_retry, "wrongly_dead"),
}


@pytest.mark.parametrize("mutant", SCENARIOS)
def test_the_checker_catches_the_mutant(system: System, mutant: str) -> None:
    scenario, harm = SCENARIOS[mutant]
    assert getattr(scenario(system, mutant), harm)


@pytest.mark.parametrize("scenario", dict.fromkeys(s for s, _ in SCENARIOS.values()))
def test_the_checker_finds_nothing_where_nothing_was_taken_out(
    system: System, scenario: Callable[[System, str], Report]
) -> None:
    assert scenario(system, "none").problems == []
