"""Finds the component to which a client sends: the program's own, or another one by its queue."""

from functools import partial
from inspect import currentframe
from traceback import walk_stack
from typing import NamedTuple

from worker.amqp.broker import Broker
from worker.amqp.command_channel import Destination
from worker.amqp.url import parse_first_amqp_url
from worker.client.connection_thread import OpenBroker
from worker.client.encoding import CommandEncoder
from worker.composition import build_message_codec, import_definition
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


def find_target(settings: Settings | None, queue: str | None) -> Target:
    """Return the target for the arguments of `Client`. Without `queue`, import the component."""
    if queue is not None:
        destination = Destination(_checked_queue(queue), is_remote=True)
        if settings:
            return Target(partial(settings.open_broker, "client"), destination, None)
        return Target(_broker_opener(read_amqp_url(), "client"), destination, None)
    _refuse_unfinished_component()
    own_settings = settings or read_sender_settings()
    definition = import_definition()
    codec = build_message_codec(definition)
    encoder = CommandEncoder(definition, codec, own_settings.max_message_bytes)
    return own_target(OwnComponent(own_settings, encoder))


def own_target(own: OwnComponent) -> Target:
    """Return the target that the settings of the program's own component name."""
    settings = own.settings
    open_broker = _broker_opener(settings.amqp_url, f"{settings.component_name} client")
    return Target(open_broker, Destination(settings.command_queue, settings.command_exchange), own)


def try_importing_component() -> bool:
    """Import the component. Return False if it needs a module whose import has not ended yet."""
    unfinished = _unfinished_modules()
    if aggregates_module_name() in unfinished:
        return False
    try:
        import_aggregates_module()
    except (ImportError, AttributeError) as error:
        module_name = _module_that_lacks_a_name(error)
        # A package gets the attribute for a module only at the end of that module's import.
        if any(f"{name}.".startswith(f"{module_name}.") for name in unfinished):
            return False
        raise
    return True


def _unfinished_modules() -> set[str]:
    frames = (frame for frame, _ in walk_stack(currentframe()))
    module_frames = (frame for frame in frames if frame.f_code.co_name == "<module>")
    return {frame.f_globals.get("__name__", "") for frame in module_frames}


def _module_that_lacks_a_name(error: ImportError | AttributeError) -> str | None:
    if isinstance(error, ImportError):
        return error.name
    return getattr(error.obj, "__name__", None)


def _refuse_unfinished_component() -> None:
    name = aggregates_module_name()
    if name in _unfinished_modules() and not hasattr(import_aggregates_module(), "AGGREGATES"):
        raise SettingsError(
            f"{name} is still being imported, so its name and its commands are not known yet. In a"
            " module that it imports, create `Client()` without settings, and send only from"
            " functions."
        )


def _broker_opener(url: str, connection_name: str) -> OpenBroker:
    return partial(Broker, url, connection_name, parse_first_amqp_url(url).heartbeat)


def _checked_queue(queue: object) -> str:
    if not isinstance(queue, str):
        raise TypeError(f"queue must be a str, not {type(queue).__name__}.")
    try:
        return parse_queue_or_exchange_name(queue)
    except ValueError as error:
        raise ValueError(f"queue: {error}") from None
