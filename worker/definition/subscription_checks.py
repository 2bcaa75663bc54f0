"""Startup checks that the entries of `SUBSCRIPTIONS` fit each other, and the settings."""

from collections.abc import Sequence

from worker.amqp.declarations import (
    MAX_AMQP_NAME_BYTES,
    exceeds_amqp_name_limit,
    subscription_queue_declaration,
)
from worker.definition.subscription import Subscription
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings


def check_subscriptions(entries: Sequence[object]) -> None:
    """Raise `SettingsError` unless all entries are subscriptions to different events."""
    seen: set[tuple[str, str, int]] = set()
    for entry in entries:
        if not isinstance(entry, Subscription):
            raise SettingsError(f"SUBSCRIPTIONS lists {entry!r}, which is not a `Subscription`.")
        key = (entry.exchange, entry.name, entry.version)
        if key in seen:
            raise SettingsError(
                f"SUBSCRIPTIONS has two entries for {entry.name!r} from {entry.exchange!r}."
                " An event causes one command: let that command add the others with `then`."
            )
        seen.add(key)


def check_subscription_queue_name(settings: Settings) -> None:
    """Raise `SettingsError` if the queue of subscriptions cannot have its name."""
    queue = subscription_queue_declaration(settings.component_name).name
    if exceeds_amqp_name_limit(queue):
        raise SettingsError(
            f"COMPONENT_NAME is too long for SUBSCRIPTIONS: the name of their queue, {queue!r}, has"
            f" more than {MAX_AMQP_NAME_BYTES} bytes."
        )
    if queue == settings.command_queue:
        raise SettingsError(
            f"COMMAND_QUEUE is {queue!r}, which is the queue of SUBSCRIPTIONS. Events and commands"
            " cannot share a queue: choose another COMMAND_QUEUE."
        )
