"""The thread that owns a client's connection: it connects, keeps it alive, and reconnects."""

import asyncio
import socket
from collections.abc import Callable
from contextlib import suppress
from threading import Event, RLock, Thread, current_thread
from time import process_time, time

from worker.amqp.broker import Broker
from worker.amqp.pika_logs import drop_pika_records_of
from worker.amqp.reply_codes import AMQP_PRECONDITION_FAILED
from worker.amqp.sending_channel import Destination, explain_missing_exchange, is_user_id_refusal
from worker.client.requests import OpenRequests, Request, log
from worker.client.session import Session
from worker.runtime.exceptions import BrokerUnavailable, QueueMissing, StopRequested

FIRST_RECONNECT_DELAY_SECONDS = 0.05
MAX_RECONNECT_DELAY_SECONDS = 1.0
CLOSE_WAIT_SECONDS = 2.0  # A silent broker must not delay the caller. The thread ends later then.
MAX_FREEZE_SECONDS = 60.0  # Routers forget idle connections after minutes, whatever the heartbeat.
THREAD_NAME = "worker.Client"
_WAKE_UP_READ_BYTES = 4096

# Takes the argument `while_waiting` of `Broker`.
OpenBroker = Callable[..., Broker]


class ConnectionThread:
    """Serves the requests of any number of threads on one connection to the broker.

    The thread starts with the first request. It connects only while a request is open, and then
    keeps the connection until it is lost.

    Args:
        open_broker: Opens a connection.
        destination: Where commands are published.
    """

    def __init__(self, open_broker: OpenBroker, destination: Destination) -> None:
        self._open_broker = open_broker
        self._destination = destination
        self._sends_user_id = True
        self._requests = OpenRequests()
        self._lock = RLock()  # guards `_thread` and `_wake_up_socket`
        self._thread: Thread | None = None
        self._wake_up_socket: socket.socket | None = None
        self._has_news = Event()
        self._stopping = Event()
        self._is_connecting = False
        self._connection_problem: str | None = "it has not answered yet"
        self._reconnect_delay = FIRST_RECONNECT_DELAY_SECONDS

    def perform(self, request: Request) -> None:
        """Hand a request to the thread, and wait for its end.

        Raises:
            TimeoutError: It has not ended in time.
            Exception: The error with which it has failed.
        """
        ended = Event()
        try:
            self._submit(request, ended.set)
            ended.wait(request.timeout)
        finally:
            self._requests.withdraw(request)
        self._raise_unless_succeeded(request)

    async def perform_async(self, request: Request) -> None:
        """Do as `perform` does, in an event loop. If it is cancelled, the command is still sent."""
        loop = asyncio.get_running_loop()
        ended = asyncio.Event()

        def wake_caller() -> None:
            with suppress(RuntimeError):  # The loop is closed, so nobody waits.
                loop.call_soon_threadsafe(ended.set)

        self._submit(request, wake_caller)
        # Unlike `wait_for`, a timer needs no task, and cannot be mistaken for a cancellation.
        timer = None if request.timeout is None else loop.call_later(request.timeout, ended.set)
        try:
            await ended.wait()
        except BaseException:  # The caller was cancelled, or its coroutine was closed.
            request.is_abandoned = True
            self._wake_up()
            raise
        finally:
            if timer:
                timer.cancel()
        self._requests.withdraw(request)
        self._raise_unless_succeeded(request)

    def close(self) -> None:
        """Fail the open requests, close the connection, and end the thread."""
        self._requests.close()
        self._stopping.set()
        self._wake_up()
        with self._lock:
            thread = self._thread
        if thread and thread is not current_thread():
            thread.join(CLOSE_WAIT_SECONDS)

    def _submit(self, request: Request, wake_caller: Callable[[], None]) -> None:
        self._requests.add(request, wake_caller)
        self._start_once()
        self._wake_up()

    def _raise_unless_succeeded(self, request: Request) -> None:
        if request.error:
            raise request.error
        if not request.has_ended:
            raise TimeoutError(
                f"{request.message.type} {request.message.command_id} timed out after"
                f" {request.timeout:g} s: {self._explain_delay(request)}. It may still take effect."
                " Send the same command object again: it is applied only once."
            )

    def _explain_delay(self, request: Request) -> str:
        problem = self._connection_problem
        if problem:
            return f"there is no connection to the broker ({problem}); check AMQP_URL"
        return request.delay_reason or "it has not been published yet"

    def _start_once(self) -> None:
        with self._lock:
            if self._thread is None:
                drop_pika_records_of(THREAD_NAME)
                # A daemon, so that a program can exit without closing its client.
                thread = Thread(target=self._run, name=THREAD_NAME, daemon=True)
                thread.start()
                self._thread = thread

    def _wake_up(self) -> None:
        """End the thread's wait, whether it waits for a request or polls the connection."""
        self._has_news.set()
        with self._lock, suppress(BlockingIOError):  # A full socket wakes the thread, too.
            if self._wake_up_socket:
                self._wake_up_socket.send(b"\0")

    def _run(self) -> None:
        while True:
            self._has_news.clear()
            if self._stopping.is_set():
                return
            self._requests.drop_overdue()
            if not self._requests.snapshot():
                self._has_news.wait()
                continue
            try:
                self._connect_and_serve()
            except StopRequested:
                return
            except BrokerUnavailable as error:
                self._handle_broker_error(error)
            except Exception as error:  # The thread must survive, or every later call would hang.
                log.exception("The client's connection failed unexpectedly.")
                self._fail_open_requests(RuntimeError, f"The client failed: {error!r}", error)
            self._stopping.wait(self._reconnect_delay)
            self._reconnect_delay = min(2 * self._reconnect_delay, MAX_RECONNECT_DELAY_SECONDS)

    def _connect_and_serve(self) -> None:
        """Open a connection, and serve requests until it is lost or no longer of use."""
        self._is_connecting = True
        broker = self._open_broker(while_waiting=self._abort_connect_if_stopping)
        self._is_connecting = False
        with broker:
            try:
                self._serve(broker)
            except BrokerUnavailable as error:
                if error.code is None:  # The broker is silent, and would not confirm a close.
                    broker.drop_connection()
                raise
            if broker.blocked:  # The broker does not read from a blocked connection.
                broker.drop_connection()

    def _serve(self, broker: Broker) -> None:
        user_id = broker.user if self._sends_user_id else None
        session = Session(broker, self._destination, user_id, self._requests)
        freeze_check = _FreezeCheck(broker.heartbeat)
        self._connection_problem = None
        reader, writer = socket.socketpair()
        with reader, writer:
            writer.setblocking(False)
            broker.watch(reader.fileno(), lambda: _drain(reader))
            self._set_wake_up_socket(writer)
            try:
                while not (self._stopping.is_set() or session.needs_new_reply_address):
                    freeze_check.raise_if_frozen()
                    self._requests.drop_overdue()
                    session.step()
                    if not self._requests.snapshot():  # The connection works.
                        self._reconnect_delay = FIRST_RECONNECT_DELAY_SECONDS
            finally:
                self._set_wake_up_socket(None)
                broker.unwatch(reader.fileno())

    def _set_wake_up_socket(self, writer: socket.socket | None) -> None:
        with self._lock:
            self._wake_up_socket = writer

    def _abort_connect_if_stopping(self) -> None:
        if self._is_connecting and self._stopping.is_set():
            raise StopRequested

    def _handle_broker_error(self, error: BrokerUnavailable) -> None:
        """Fail the requests that no new connection can help. The others are published again."""
        reason = str(error)
        if is_user_id_refusal(error):
            self._sends_user_id = False
        elif "ACCESS_REFUSED" in reason:  # pika gives a refused login no reply code.
            message = f"The broker refuses the user of AMQP_URL: {reason}"
            self._fail_open_requests(PermissionError, message, error)
        elif advice := explain_missing_exchange(error):
            self._fail_open_requests(QueueMissing, advice, error)
        elif _is_virtual_host_refusal(reason):
            message = f"The broker refuses the virtual host of AMQP_URL: {reason}"
            self._fail_open_requests(PermissionError, message, error)
        elif error.code == AMQP_PRECONDITION_FAILED and "message size" in reason:
            self._fail_oversized_requests(reason)
        elif reason != self._connection_problem:
            log.warning("The client has no connection to the broker: %s", reason)
        self._connection_problem = reason

    def _fail_open_requests(
        self, error_class: type[Exception], message: str, cause: Exception
    ) -> None:
        for request in self._requests.snapshot():
            error = error_class(message)  # Each caller needs its own, for its own traceback.
            error.__cause__ = cause
            self._requests.fail(request, error)

    def _fail_oversized_requests(self, reason: str) -> None:
        """Fail the commands of the size that the broker names: each would close the channel."""
        for request in self._requests.snapshot():
            if f"message size {len(request.message.body)} " in reason:
                error = ValueError(f"{request.message.type} cannot be sent: {reason}")
                self._requests.fail(request, error)


class _FreezeCheck:
    """Notices that the process has stood still, as a serverless one does between two requests.

    The network may have forgotten the connection meanwhile, and then nothing reports its loss.
    """

    def __init__(self, heartbeat_seconds: float) -> None:
        self._limit_seconds = min(heartbeat_seconds, MAX_FREEZE_SECONDS)
        self._checked_at = _idle_clock()

    def raise_if_frozen(self) -> None:
        previous = self._checked_at
        self._checked_at = _idle_clock()
        if self._checked_at - previous > self._limit_seconds:
            raise BrokerUnavailable("the process was frozen, and has sent no heartbeats")


def _idle_clock() -> float:
    # `monotonic` stops while a machine is suspended. A process that is only busy is not frozen.
    return time() - process_time()


def _is_virtual_host_refusal(reason: str) -> bool:
    # A limit on connections has the same reply code, but passes.
    return "NOT_ALLOWED" in reason and "vhost" in reason and "connection limit" not in reason


def _drain(reader: socket.socket) -> None:
    reader.recv(_WAKE_UP_READ_BYTES)
