"""Finds the component to which a client sends: the program's own, or another one by its queue."""

import os
import sys
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from worker.amqp.broker import Broker
from worker.amqp.sending_channel import Destination
from worker.amqp.url import parse_first_amqp_url
from worker.client.connection_thread import OpenBroker
from worker.client.encoding import CommandEncoder
from worker.composition import build_message_codec, import_definition
from worker.definition.component import lists_entries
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

_SENDER_VARIABLES = (
    "AGGREGATES",
    "AMQP_URL",
    "AMQP_URL_FILE",
    "COMPONENT_NAME",
    "COMMAND_QUEUE",
    "COMMAND_EXCHANGE",
    "DATABASE_SCHEMA",
    "MAX_MESSAGE_BYTES",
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


class _LazyTarget:
    """Imports the component at the first command, because the component may import its sender.

    It has no lock, which could deadlock with Python's import lock, or stay held in a forked
    process. Threads that come at once wait for the same import, and get equal targets.
    """

    def __init__(self) -> None:
        module = sys.modules.get(aggregates_module_name())
        self._settings = read_sender_settings() if module and lists_entries(module) else None
        # A component that is being imported may still set variables.
        names = () if module else _SENDER_VARIABLES
        self._variables = {name: os.environ.get(name) for name in names}
        self._first_import_error: Exception | None = None
        self._target: Target | None = None

    def get(self) -> Target:
        if self._target is None:
            self._refuse_changed_variables()
            self._import()
            self._target = _target_with(self._settings or read_sender_settings())
        return self._target

    def _refuse_changed_variables(self) -> None:
        for name, value in self._variables.items():
            if os.environ.get(name) != value:
                raise SettingsError(
                    f"{name} has changed between `Client()` and its first command, so it is unclear"
                    " where to send. Set it before you create the client. To keep the earlier"
                    " value, create `Client(read_settings())`."
                )
        self._variables = {}  # The import may change them, and other threads may come meanwhile.

    def _import(self) -> None:
        try:
            _import_component()
        except SettingsError:
            raise
        except Exception as error:
            # A later attempt can stumble over what the first has left behind, such as a table.
            cause = self._first_import_error = self._first_import_error or error
            # Callers take a `ValueError` or a `TypeError` for an invalid command.
            raise SettingsError(
                f"The client cannot import {aggregates_module_name()}:"
                f" {type(cause).__name__}: {cause}"
            ) from cause


def target_getter(settings: Settings | None, queue: str | None) -> Callable[[], Target]:
    """Check the arguments of `Client`, and return a function that gives its target."""
    if queue is not None:
        target = _remote_target(settings, queue)
    elif settings is None:
        return _LazyTarget().get
    else:
        _import_component()
        target = _target_with(settings)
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


def _import_component() -> None:
    """Import the module that `AGGREGATES` names, and require that it has its lists."""
    module = import_aggregates_module()
    if not lists_entries(module):
        raise SettingsError(
            f"AGGREGATES: the module {module.__name__} has no AGGREGATES, or is still being"
            " imported. In a module that it imports, create `Client()` without settings, and send"
            " only from functions."
        )


def _target_with(settings: Settings | SenderSettings) -> Target:
    definition = import_definition()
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
