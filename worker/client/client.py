"""`Client`, with which a project's own programs send typed commands."""

import weakref
from collections.abc import Mapping
from datetime import datetime, timedelta
from threading import TIMEOUT_MAX
from typing import Self

from domain.messages import Command
from persistence.incoming.sending import Insertion
from persistence.incoming.uncommitted import is_uncommitted
from worker.amqp.sending_channel import CommandMessage
from worker.client.encoding import with_expiration, with_options
from worker.client.outcome import Outcome, read_outcome
from worker.client.remote import RemoteCommand, encode_remote
from worker.client.requests import NOT_SENT_MESSAGE, ClientClosed, Request
from worker.client.target import target_getter
from worker.client.transport import (
    BrokerTransport,
    SentCommand,
    Transport,
    current_recorder,
)
from worker.processing.incoming import row_from_message
from worker.runtime import sentry
from worker.settings import Settings

DEFAULT_TIMEOUT_SECONDS = 30.0


class Client:
    """Sends commands to the project's component, and waits for their outcomes.

    Create one client for a process, and share it between threads and event loops. It connects
    when it first needs the broker, and declares nothing. A background thread answers heartbeats, so
    it may be idle for any time. A forked process gets a connection of its own. The client is closed
    at the end of a `with` block, when it is garbage collected, and when the program exits.

    Import the project's package before you create the client. That sets `AGGREGATES`, unless it is
    set already, and so selects the component. If a program imports two projects, the first decides.

    A program can create the client while the broker is down. Without `settings`, it can also do so
    in a module that the component reaches by `import` statements. Then only the first command
    imports the component and reads the settings, which blocks even in a coroutine. A cycle that
    leads through `import_module` or a third installed package ends in an `ImportError`: move the
    task's import into its method then.

    In a task, give a call a shorter `timeout` than that of the task handler. Otherwise the thread
    becomes overdue, and the error does not say what the client was waiting for.

    The commands of one thread reach the queue in order, as long as no call times out. Two threads
    that call with the same object both get its outcome.

    The client handles outages until the timeout of a call, and publishes nothing for it afterwards:

    - If the broker is down, it tries to connect, with pauses of up to a second.
    - If the connection is lost, it connects again, and repeats the commands that are under way with
      the same `command_id`. It logs a warning to the logger `worker.client`.
    - If the process was frozen for longer than the heartbeat timeout, it connects anew.
    - If the queue is full, it sends the command again about every half second.
    - While the broker blocks publishers, it publishes no further commands.

    Each command carries the name of the broker's user in `user_id`, for `ALLOWED_SENDERS`, unless
    the broker knows that user by another name. If the caller is in an OpenTelemetry span, the
    command also carries its trace context. The client creates no span of its own.

    Args:
        settings: The settings that name the broker and the queue. By default, only those that the
            client uses are read from the environment. With `COMMAND_EXCHANGE`, each command goes
            to the shard of its aggregate.
        queue: The command queue of another component. The client then takes only a
            `RemoteCommand`, imports no project, and uses no setting but `AMQP_URL`.

    Raises:
        SettingsError: A setting is invalid.
        ValueError: No queue can have that name.

    Example:
        ```python
        with Client() as client:
            client.send(Place(order_id=7, amount=Decimal("12.50")))
            outcome = client.call(Cancel(order_id=7), timeout=5)
        ```
    """

    def __init__(self, settings: Settings | None = None, *, queue: str | None = None) -> None:
        if isinstance(settings, str):
            raise TypeError("Expected settings, not a str. For another component, use `queue=`.")
        sentry.hide_secrets_in_our_errors()
        self._is_closed = False
        self._get_target = target_getter(settings, queue)
        self._broker = BrokerTransport(self._get_target)
        # Also runs when the program exits.
        weakref.finalize(self, self._broker.close)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def send(
        self,
        command: Command | RemoteCommand,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        expiration: timedelta | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
        connection: object = None,
    ) -> None:
        """Send a command, and return when the broker has confirmed that it is in the queue.

        With `connection`, the command is inserted into the table `incoming_commands` instead. It
        takes effect if, and only if, the caller's transaction commits. An invalid command raises
        its error before the transaction is touched.

        Within `INBOX_RETENTION_DAYS`, a command that is sent again takes effect only once. After
        `QueueMissing` or `PermissionError`, it can take effect only if it was sent before, which
        includes a committed transaction.

        Args:
            command: A public command of the component. With `queue`, a `RemoteCommand`.
            timeout: The seconds to wait, including the time to connect. None for no limit.
            expected_version: Reject the command unless its aggregate has this version. A new
                aggregate has 0.
            deliver_at: Apply the command at this time, which must have a time zone.
            expiration: Fail the command with `expired` if it waits in the queue for longer. From a
                millisecond to 3650 days, of which whole milliseconds count. The time begins when
                the queue gets the message, and anew for a repeat after a lost connection. It cannot
                be combined with `deliver_at` or `connection`.
            correlation_id: Copied to all events of the command. By default, its `command_id`. Many
                commands may share one.
            headers: Such as `{"user-id": "ann"}`. Handlers and events get those that
                `CORRELATION_HEADERS` names.
            connection: A connection to the component's database: a `Session` or `Connection` of
                SQLAlchemy, Django's `connection`, or a `Connection` of psycopg 3. The client does
                not commit it, and leaves the timeouts and errors of the insert to it. If a session
                routes between databases or to a replica, pass the connection that writes:
                `session.connection(bind_arguments={"bind": engine})`. With None, the command goes
                to the broker at once.

        Raises:
            TimeoutError: The time is over. The command may still take effect: send the same
                object again.
            TypeError: The command is internal, or is not one of this component. Or `connection`
                is of another kind.
            ValueError: A field or an option is invalid, or cannot be encoded exactly, such as
                `Decimal("1.005")` in a field with two places. Or the body is too large. Or
                `connection` is given to a client with `queue` or `COMMAND_EXCHANGE`.
            RuntimeError: The database of `connection` does not have the table.
            QueueMissing: The command queue does not exist, or no shard takes the command.
            PermissionError: The broker refuses the login, the virtual host, or the publication.
            ClientClosed: The client is closed, or was closed during the wait.
        """
        message = self._encode(command)
        message = with_options(message, expected_version, deliver_at, correlation_id, headers)
        message = with_expiration(message, expiration, deliver_at, connection)
        timeout = _checked_timeout(timeout)
        transport = self._transport_for(command)
        if connection is None:
            transport.perform(Request(message, timeout, wants_outcome=False))
        else:
            transport.insert(connection, self._insertion_of(command, message))
        options = timeout, expected_version, deliver_at, correlation_id, headers, connection
        _record(SentCommand(command, *options, expiration))

    async def send_async(
        self,
        command: Command | RemoteCommand,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        expiration: timedelta | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
        connection: object = None,
    ) -> None:
        """Do as `send` does, without blocking asyncio's event loop or holding a thread.

        If the wait for the broker is cancelled, the client goes on publishing the command, until
        `timeout` or `close`.

        Args:
            command: As for `send`.
            timeout: As for `send`.
            expected_version: As for `send`.
            deliver_at: As for `send`.
            expiration: As for `send`.
            correlation_id: As for `send`.
            headers: As for `send`.
            connection: An `AsyncSession` or `AsyncConnection` of SQLAlchemy.
        """
        message = self._encode(command)
        message = with_options(message, expected_version, deliver_at, correlation_id, headers)
        message = with_expiration(message, expiration, deliver_at, connection)
        timeout = _checked_timeout(timeout)
        transport = self._transport_for(command)
        if connection is None:
            await transport.perform_async(Request(message, timeout, wants_outcome=False))
        else:
            await transport.insert_async(connection, self._insertion_of(command, message))
        options = timeout, expected_version, deliver_at, correlation_id, headers, connection
        _record(SentCommand(command, *options, expiration))

    def call(
        self,
        command: Command | RemoteCommand,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        expiration: timedelta | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
        connection: None = None,
    ) -> Outcome:
        """Send a command, and wait for its outcome.

        It is applied after the commands of its aggregate that were sent with a `connection`, and
        committed before. So it waits for a backlog of such commands, also of other aggregates, and
        the queue waits with it. Parallel consumers do not promise this order.

        A copy made by `dataclasses.replace` keeps the `command_id`. If its content differs, its
        outcome is the failure `command-id-reused`.

        Args:
            command: A public command of the component. With `queue`, a `RemoteCommand`.
            timeout: The seconds to wait, including the time to connect. None for no limit.
            expected_version: Reject the command unless its aggregate has this version. A new
                aggregate has 0.
            deliver_at: Apply the command at this time, which must have a time zone. The outcome
                arrives only then.
            expiration: As for `send`. The outcome `expired` arrives only when a consumer runs.
            correlation_id: Copied to all events of the command. By default, its `command_id`. Many
                commands may share one.
            headers: Such as `{"user-id": "ann"}`. Handlers and events get those that
                `CORRELATION_HEADERS` names.
            connection: Must be None, because a command has no outcome before the commit.

        Returns:
            The outcome, also of a command that was rejected or has failed. A command that was sent
            before, within `INBOX_RETENTION_DAYS`, returns its first outcome.

        Raises:
            TimeoutError: The time is over. The command may still take effect: call again with the
                same object.
            TypeError: The command is internal, or is not one of this component.
            ValueError: A field or an option is invalid, or cannot be encoded exactly.
            RuntimeError: This process has sent the command in a transaction that is still open.
            QueueMissing: The command queue does not exist, or no shard takes the command.
            PermissionError: The broker refuses the login, the virtual host, or the publication.
            ClientClosed: The client is closed, or was closed during the wait.
        """
        _refuse_connection(connection)
        message = self._encode(command)
        message = with_options(message, expected_version, deliver_at, correlation_id, headers)
        message = with_expiration(message, expiration, deliver_at, connection)
        request = Request(message, _checked_timeout(timeout), wants_outcome=True)
        _refuse_uncommitted(command, message)
        self._transport_for(command).perform(request)
        assert request.reply is not None
        return read_outcome(request.reply)

    async def call_async(
        self,
        command: Command | RemoteCommand,
        *,
        timeout: float | None = DEFAULT_TIMEOUT_SECONDS,
        expected_version: int | None = None,
        deliver_at: datetime | None = None,
        expiration: timedelta | None = None,
        correlation_id: str | None = None,
        headers: Mapping[str, str | int] | None = None,
        connection: None = None,
    ) -> Outcome:
        """Do as `call` does, without blocking asyncio's event loop or holding a thread.

        If the wait for the broker is cancelled, the client goes on publishing the command, until
        `timeout` or `close`.

        Args:
            command: As for `call`.
            timeout: As for `call`.
            expected_version: As for `call`.
            deliver_at: As for `call`.
            expiration: As for `call`.
            correlation_id: As for `call`.
            headers: As for `call`.
            connection: As for `call`.

        Returns:
            The outcome, also of a command that was rejected or has failed.
        """
        _refuse_connection(connection)
        message = self._encode(command)
        message = with_options(message, expected_version, deliver_at, correlation_id, headers)
        message = with_expiration(message, expiration, deliver_at, connection)
        request = Request(message, _checked_timeout(timeout), wants_outcome=True)
        _refuse_uncommitted(command, message)
        await self._transport_for(command).perform_async(request)
        assert request.reply is not None
        return read_outcome(request.reply)

    def close(self) -> None:
        """Close the connection. Calls that still wait, and all later ones, raise `ClientClosed`."""
        self._is_closed = True
        self._broker.close()

    def _encode(self, command: object) -> CommandMessage:
        if own := self._get_target().own:
            return own.encoder.encode(command)
        if not isinstance(command, RemoteCommand):
            raise TypeError(
                f"A client with `queue` takes only a RemoteCommand, not {type(command).__name__}."
            )
        return encode_remote(command)

    def _insertion_of(self, command: object, message: CommandMessage) -> Insertion:
        own = self._get_target().own
        if own is None or isinstance(command, RemoteCommand):
            raise ValueError(
                "A RemoteCommand cannot be sent with a connection. Send a command of your own"
                " component in the transaction, and let its task ask the other one."
            )
        settings = own.settings
        if settings.command_exchange:
            raise ValueError(
                "With COMMAND_EXCHANGE, a command cannot be sent in a transaction: each shard has"
                " a database of its own. Send it after the commit, without a connection."
            )
        row = row_from_message(settings.component_name, message)
        return Insertion(command, settings.database_schema, row)

    def _transport_for(self, command: object) -> Transport:
        self._require_open()
        if recorder := current_recorder():
            return recorder.transport_for(command, self._get_target().destination)
        return self._broker

    def _require_open(self) -> None:
        if self._is_closed:
            raise ClientClosed(NOT_SENT_MESSAGE)


def _record(sent: SentCommand) -> None:
    if recorder := current_recorder():
        recorder.record(sent)


def _refuse_connection(connection: object) -> None:
    if connection is not None:
        raise TypeError(
            "A call takes no connection, because a command has no outcome before the commit. Use"
            " `send` in the transaction. After the commit, a call with the same object gets the"
            " outcome."
        )


def _refuse_uncommitted(command: object, message: CommandMessage) -> None:
    if is_uncommitted(command):
        raise RuntimeError(
            f"{message.type} was sent in a transaction that is still open. A call would apply it"
            " even if that transaction is rolled back. Call after the outermost transaction has"
            " committed; in Django, also in `transaction.on_commit`. If that transaction belongs"
            " to a fixture, run this test without the fixture."
        )


def _checked_timeout(timeout: object) -> float | None:
    if timeout is None:
        return None
    if not isinstance(timeout, int | float) or isinstance(timeout, bool):
        raise TypeError(f"timeout must be a number of seconds, not {type(timeout).__name__}.")
    if not timeout >= 0:  # also refuses NaN
        raise ValueError(f"timeout must be 0 seconds or more, not {timeout}.")
    return min(timeout, TIMEOUT_MAX)
