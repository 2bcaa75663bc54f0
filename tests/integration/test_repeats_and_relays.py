"""Repeated commands, several relays and a subscriber that refuses events."""

from tests.chaos import scenarios


def test_commands_that_are_sent_twice_take_effect_once(system):
    assert scenarios.commands_sent_twice(system, "none").problems == []


def test_two_relays_publish_each_event_once_and_in_order(system):
    assert scenarios.two_relays(system, "none").problems == []


def test_events_keep_their_order_while_a_full_queue_refuses_some(system):
    assert scenarios.a_queue_that_is_full_now_and_then(system, "none").problems == []
