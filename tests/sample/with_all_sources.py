"""Journeys that commands, a subscription and a foreign queue extend."""

from tests.sample import with_events_and_commands, with_foreign_queues

AGGREGATES = with_events_and_commands.AGGREGATES
TASK_HANDLERS = with_events_and_commands.TASK_HANDLERS
SUBSCRIPTIONS = (with_events_and_commands.SUBSCRIPTIONS[0], with_foreign_queues.SUBSCRIPTIONS[0])
