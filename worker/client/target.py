"""Finds the component to which a client sends: the program's own, or another one by its queue."""

from collections.abc import Callable
from functools import cache, partial
from typing import NamedTuple

from worker.amqp.broker import Broker
from worker.amqp.sending_channel import Destination
from worker.amqp.url import parse_first_amqp_url
from worker.client.connection_thread import OpenBroker
from worker.client.encoding import CommandEncoder
from worker.client.import_cycles import unfinished_modules, would_close_cycle
from worker.composition import build_message_codec
from worker.definition.component import lists_entries, read_definition
from worker.runtime.exceptions import SettingsError
from worker.runtime.project import aggregates_module_name
from worker.settings import (
    SenderSettings,
    Settings,
    import_aggregates_module,
    parse_queue_or_exchange_name,
    read_amqp_url,
    read_sender_settings,
)


class OwnComponent(NamedTuple):
    """The settings and the encoder of the component that the program has imported."""

    settings: Settings | SenderSettings
    encoder: CommandEncoder


class Target(NamedTuple):
    """The component to which a client sends. `own` is None if that is another component."""

    open_broker: OpenBroker
    destination: Destination
    own: OwnComponent | None


def target_getter(settings: Settings | None, queue: str | None) -> Callable[[], Target]:
    """Check the arguments of `Client`, and return a function that gives its target."""
    if queue is not None:
        target = _remote_target(settings, queue)
    elif settings is None and would_close_cycle(aggregates_module_name()):
        return cache(partial(_import_own_target, None))
    else:
        target = _import_own_target(settings)
    return lambda: target


def own_target(own: OwnComponent) -> Target:
    """Return the target that the settings of the program's own component name."""
    settings = own.settings
    open_broker = _broker_opener(settings.amqp_url, f"{settings.component_name} client")
    return Target(open_broker, Destination(settings.command_queue, settings.command_exchange), own)


def _remote_target(settings: Settings | None, queue: str) -> Target:
    destination = Destination(_checked_queue(queue), is_remote=True)
    if settings:
        return Target(partial(settings.open_broker, "client"), destination, None)
    return Target(_broker_opener(read_amqp_url(), "client"), destination, None)


def _import_own_target(given: Settings | None) -> Target:
    name = aggregates_module_name()
    if name in unfinished_modules() and not lists_entries(import_aggregates_module()):
        raise SettingsError(
            f"{name} is still being imported, so its name and its commands are not known yet. In a"
            " module that it imports, create `Client()` without settings, and send only from"
            " functions."
        )
    settings = given or read_sender_settings()
    # The sender's lazy imports stay lazy, since they may break a cycle of imports.
    definition = read_definition(import_aggregates_module())
    codec = build_message_codec(definition)
    encoder = CommandEncoder(definition, codec, settings.max_message_bytes)
    return own_target(OwnComponent(settings, encoder))


def _broker_opener(url: str, connection_name: str) -> OpenBroker:
    return partial(Broker, url, connection_name, parse_first_amqp_url(url).heartbeat)


def _checked_queue(queue: object) -> str:
    if not isinstance(queue, str):
        raise TypeError(f"queue must be a str, not {type(queue).__name__}.")
    try:
        return parse_queue_or_exchange_name(queue)
    except ValueError as error:
        raise ValueError(f"queue: {error}") from None
