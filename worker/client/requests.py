"""The requests that callers wait for, which they share with the thread of the connection."""

import logging
from collections.abc import Callable
from functools import cached_property
from math import inf
from threading import RLock
from time import monotonic

from schemas.json_body import parse_json_body
from worker.amqp.sending_channel import CommandMessage
from worker.amqp.wire import ReceivedMessage

# The client runs in a project's own program, which does not configure the worker's logger.
log = logging.getLogger("worker.client")

NOT_SENT_MESSAGE = "The client is closed. The command was not sent."


class ClientClosed(RuntimeError):
    """The client was closed before a call, or during it.

    A command that was under way may still take effect.
    """


class Request:
    """One call of `Client.send` or `Client.call`.

    Attributes:
        message: The command to publish.
        wants_outcome: Whether the request ends with the outcome, or already with the confirm.
        timeout: The seconds that the caller waits, or None.
        give_up_at: The end of that time, by `monotonic`.
        delay_reason: Why the request has not ended yet, for the message of a timeout.
        reply: The outcome, once it has arrived.
        error: The exception to raise in the caller's thread, if the request has failed.
        has_ended: Whether the request has succeeded or failed.
        is_confirmed: Whether the broker has confirmed its command.
        is_abandoned: Its caller was cancelled, so it ends with the confirm in any case.
    """

    def __init__(
        self, message: CommandMessage, timeout: float | None, *, wants_outcome: bool
    ) -> None:
        self.message = message
        self.wants_outcome = wants_outcome
        self.timeout = timeout
        self.give_up_at = inf if timeout is None else monotonic() + timeout
        self.delay_reason: str | None = None
        self.reply: ReceivedMessage | None = None
        self.error: Exception | None = None
        self.has_ended = False
        self.is_confirmed = False
        self.is_abandoned = False

    @cached_property
    def content_hash(self) -> int:
        """A hash of the command without its `timestamp`, in which a repeat may differ."""
        content = parse_json_body(self.message.body)
        content.pop("timestamp", None)
        return hash((self.message.type, repr(content)))


class OpenRequests:
    """The requests that have not ended, in the order of their arrival. Thread-safe.

    Attributes:
        is_closed: Whether further requests are refused.
    """

    def __init__(self) -> None:
        self.is_closed = False
        # Reentrant, because the garbage collector may close the client in a thread that holds it.
        self._lock = RLock()
        self._requests: dict[Request, Callable[[], None]] = {}  # each with its `wake_caller`
        self._next_give_up_at = inf

    def add(self, request: Request, wake_caller: Callable[[], None]) -> None:
        """Add a request, or raise `ClientClosed`. Any thread may call `wake_caller` at its end."""
        with self._lock:
            if self.is_closed:
                raise ClientClosed(NOT_SENT_MESSAGE)
            self._requests[request] = wake_caller
            self._next_give_up_at = min(self._next_give_up_at, request.give_up_at)

    def snapshot(self) -> list[Request]:
        """Return the requests that are open now."""
        with self._lock:
            return list(self._requests)

    def drop_overdue(self) -> None:
        """Remove the requests whose time is over. A caller whose loop stands still cannot do so."""
        with self._lock:
            now = monotonic()
            if now < self._next_give_up_at:
                return
            overdue = [request for request in self.snapshot() if request.give_up_at <= now]
            for request in overdue:
                self.withdraw(request)
            times = [request.give_up_at for request in self.snapshot()]
            self._next_give_up_at = min(times, default=inf)
        for request in overdue:
            _warn_if_abandoned(request, "Its timeout is over.")

    def withdraw(self, request: Request) -> None:
        """Remove a request whose caller no longer waits, so that it is not published again."""
        with self._lock:
            self._requests.pop(request, None)

    def succeed(self, request: Request, reply: ReceivedMessage | None = None) -> None:
        """End a request and wake its caller, unless it has ended already."""
        self._end(request, reply, None)

    def fail(self, request: Request, error: Exception) -> None:
        """End a request with an error for its caller, unless it has ended already."""
        self._end(request, None, error)

    def close(self) -> None:
        """Refuse further requests, and fail the open ones."""
        with self._lock:
            self.is_closed = True
            for request in self.snapshot():
                reason = (
                    f"The client was closed while the command {request.message.command_id} was"
                    " under way. It may still take effect."
                )
                self.fail(request, ClientClosed(reason))

    def _end(
        self, request: Request, reply: ReceivedMessage | None, error: Exception | None
    ) -> None:
        with self._lock:
            wake_caller = self._requests.pop(request, None)
            if wake_caller is None:
                return
            request.reply = reply
            request.error = error
            request.has_ended = True
        wake_caller()
        if error:
            _warn_if_abandoned(request, error)


def _warn_if_abandoned(request: Request, reason: object) -> None:
    if request.is_abandoned and not request.is_confirmed:
        log.warning(
            "The broker has not confirmed %s %s, whose caller was cancelled. %s",
            request.message.type,
            request.message.command_id,
            reason,
        )
