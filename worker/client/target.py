"""Finds the component to which a client sends: the program's own, or another one by its queue."""

import os
import sys
from collections.abc import Callable
from functools import cache, partial
from inspect import currentframe
from traceback import walk_stack
from types import ModuleType
from typing import Any, NamedTuple

from persistence.config.project import aggregates_module_name_from_env
from worker.amqp.broker import Broker
from worker.amqp.command_channel import Destination
from worker.amqp.url import parse_first_amqp_url
from worker.client.connection_thread import OpenBroker
from worker.client.encoding import CommandEncoder
from worker.composition import build_message_codec
from worker.definition.component import read_definition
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
    module_name = aggregates_module_name_from_env()
    if queue is not None:
        target = _remote_target(settings, queue)
    elif settings:
        target = _target_of(_import_component(module_name), settings)
    elif _may_close_import_cycle():
        return cache(partial(_read_own_target, module_name, _explicit_settings()))
    else:
        module = _import_component(module_name)
        target = _target_of(module, read_sender_settings(module))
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


def _target_of(module: ModuleType, settings: Settings | SenderSettings) -> Target:
    definition = read_definition(module)
    codec = build_message_codec(definition)
    encoder = CommandEncoder(definition, codec, settings.max_message_bytes)
    return own_target(OwnComponent(settings, encoder))


def _read_own_target(module_name: str | None, at_creation: dict[str, Any]) -> Target:
    """Import the component late. The settings of the client's creation hold, unless it sets one."""
    before = _explicit_settings()
    module = _import_component(module_name)
    after = _explicit_settings()
    kept = {key: value for key, value in at_creation.items() if before.get(key) == after.get(key)}
    return _target_of(module, read_sender_settings(module, **kept))


def _explicit_settings() -> dict[str, Any]:
    """Return the client's settings whose variables are set. Raises `SettingsError`."""
    return {
        key: value
        for key, value in vars(read_sender_settings(None)).items()
        if os.environ.get(key.upper()) or os.environ.get(f"{key.upper()}_FILE")
    }


def _may_close_import_cycle() -> bool:
    """Tell whether the component may need a module whose import has not ended yet.

    Trying is no way to find out, because Python does not undo what a failed import has done.
    """
    name = aggregates_module_name()
    unfinished = _unfinished_modules()
    if name in sys.modules:
        return name in unfinished
    return bool(unfinished - {"__main__"})


def _unfinished_modules() -> set[str]:
    frames = (frame for frame, _ in walk_stack(currentframe()))
    module_frames = (frame for frame in frames if frame.f_code.co_name == "<module>")
    return {frame.f_globals.get("__name__", "") for frame in module_frames}


def _import_component(name: str | None) -> ModuleType:
    module = import_aggregates_module(name)
    if not hasattr(module, "AGGREGATES") and module.__name__ in _unfinished_modules():
        raise SettingsError(
            f"{module.__name__} is still being imported, so its name and its commands are not known"
            " yet. In a module that it imports, create `Client()` without settings, and send only"
            " from functions."
        )
    return module


def _broker_opener(url: str, connection_name: str) -> OpenBroker:
    return partial(Broker, url, connection_name, parse_first_amqp_url(url).heartbeat)


def _checked_queue(queue: object) -> str:
    if not isinstance(queue, str):
        raise TypeError(f"queue must be a str, not {type(queue).__name__}.")
    try:
        return parse_queue_or_exchange_name(queue)
    except ValueError as error:
        raise ValueError(f"queue: {error}") from None
