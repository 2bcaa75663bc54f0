"""`Client`, with which a project's own programs send typed commands."""

import os
import weakref
from collections.abc import Mapping
from datetime import datetime
from threading import TIMEOUT_MAX
from typing import Self

from domain.messages import Command
from worker.client.connection_thread import ConnectionThread
from worker.client.encoding import CommandEncoder
from worker.client.outcome import Outcome, read_outcome
from worker.client.requests import Request
from worker.composition import build_message_codec, import_definition
from worker.settings import Settings, read_settings

DEFAULT_TIMEOUT_SECONDS = 30.0


class Client:
    """Sends commands to the project's component, and waits for their outcomes.

    Create one client for a process, and share it between threads. It connects at its first
    call. If the connection is lost, it connects again, and repeats the commands that are under way
    with the same `command_id`. A forked process gets a connection of its own.

    Import the project's package before you create the client: that selects the component.

    Args:
        settings: The settings that name the broker and the queue. By default, they are read from
            the environment, as the worker reads them. With `COMMAND_EXCHANGE`, each command goes
            to the shard of its aggregate.

    Raises:
        SettingsError: A setting is invalid.

    Example:
        ```python
        with Client() as client:
            client.send(Place(order_id=7, amount=Decimal("12.50")))
            outcome = client.call(Cancel(order_id=7), timeout=5)
        ```
    """

    def __init__(self, settings: Settings | None = None) -> None:
        if settings is None:
            settings = read_settings()
        definition = import_definition()
        codec = build_message_codec(definition)
        self._encoder = CommandEncoder(definition, codec, settings.max_message_bytes)
        self._threads = _ThreadPerProcess(settings)
        # Also runs when the program exits.
        weakref.finalize(self, self._threads.close)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def send(
        self,
        command: Command,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
    ) -> None:
        """Send a command, and return when the broker has confirmed that it is in the queue.

        Args:
            command: A public command of the component.
            timeout: The seconds to wait, including the time to connect. None for no limit.
            expected_version: Reject the command unless its aggregate has this version.
            deliver_at: Apply the command at this time, which must have a time zone.
            correlation_id: Copied to all events of the command. By default, its `command_id`.
            headers: Such as `{"user-id": "ann"}`. Handlers and events get those that
                `CORRELATION_HEADERS` names.

        Raises:
            TimeoutError: The time is over. The command may still take effect: send the same
                object again.
            TypeError: The command is internal, or is not one of this component.
            ValueError: A field or an option is invalid, or cannot be encoded exactly.
            QueueMissing: The command queue does not exist, or no shard takes the command.
            PermissionError: The broker refuses the login, the virtual host, or the publication.
            ClientClosed: The client is closed, or was closed during the wait.
        """
        message = self._encoder.encode(
            command, expected_version, deliver_at, correlation_id, headers
        )
        self._perform(Request(message, wants_outcome=False), _checked_timeout(timeout))

    def call(
        self,
        command: Command,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
    ) -> Outcome:
        """Send a command, and wait for its outcome.

        Args:
            command: A public command of the component.
            timeout: The seconds to wait, including the time to connect. None for no limit.
            expected_version: Reject the command unless its aggregate has this version.
            deliver_at: Apply the command at this time, which must have a time zone. The outcome
                arrives only then.
            correlation_id: Copied to all events of the command. By default, its `command_id`.
            headers: Such as `{"user-id": "ann"}`. Handlers and events get those that
                `CORRELATION_HEADERS` names.

        Returns:
            The outcome, also of a command that was rejected or has failed. A command that was sent
            before returns its first outcome.

        Raises:
            TimeoutError: The time is over. The command may still take effect: call again with the
                same object.
            TypeError: The command is internal, or is not one of this component.
            ValueError: A field or an option is invalid, or cannot be encoded exactly.
            QueueMissing: The command queue does not exist, or no shard takes the command.
            PermissionError: The broker refuses the login, the virtual host, or the publication.
            ClientClosed: The client is closed, or was closed during the wait.
        """
        message = self._encoder.encode(
            command, expected_version, deliver_at, correlation_id, headers
        )
        request = Request(message, wants_outcome=True)
        self._perform(request, _checked_timeout(timeout))
        assert request.reply is not None
        return read_outcome(request.reply)

    def close(self) -> None:
        """Close the connection. Calls that still wait, and all later ones, raise `ClientClosed`."""
        self._threads.close()

    def _perform(self, request: Request, timeout: float | None) -> None:
        self._threads.current().perform(request, timeout)


class _ThreadPerProcess:
    """Gives each process a connection thread of its own, and leaves that of its parent alone.

    It compares process ids, because servers that fork in C, such as uWSGI, skip Python's hooks.
    """

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._threads: dict[int, ConnectionThread] = {}
        self._is_closed = False

    def current(self) -> ConnectionThread:
        process_id = os.getpid()
        if process_id not in self._threads:
            thread = ConnectionThread(self._settings)
            if self._is_closed:
                thread.close()
            self._threads.setdefault(process_id, thread)
        return self._threads[process_id]

    def close(self) -> None:
        self._is_closed = True
        self.current().close()


def _checked_timeout(timeout: object) -> float | None:
    if timeout is None:
        return None
    if not isinstance(timeout, int | float) or isinstance(timeout, bool):
        raise TypeError(f"timeout must be a number of seconds, not {type(timeout).__name__}.")
    if not timeout >= 0:  # also refuses NaN
        raise ValueError(f"timeout must be 0 seconds or more, not {timeout}.")
    return min(timeout, TIMEOUT_MAX)
