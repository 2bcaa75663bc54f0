"""Publishes the open requests on one connection, and ends them by the broker's answers."""

from time import monotonic

from worker.amqp.broker import Broker
from worker.amqp.publisher import CONFIRM_TIMEOUT_SECONDS, PublishStatus
from worker.amqp.sending_channel import QUEUE_FULL_MESSAGE, Destination, SendingChannel
from worker.amqp.wire import ReceivedMessage
from worker.client.requests import OpenRequests, Request
from worker.runtime.exceptions import BrokerUnavailable, Unsendable

POLL_SECONDS = 0.5  # New requests and the broker's answers end a poll early.
REFUSED_COMMAND_RETRY_SECONDS = 0.5
MAX_REMEMBERED_CALLS = 10_000  # for recognising a `command_id` that is reused with other content

_BLOCKED_REASON = "the broker blocks publishers, because it is short of memory or disk space"
_UNCONFIRMED_REASON = "the broker has not confirmed it"
_NO_OUTCOME_REASON = (
    "the broker has accepted it, but no outcome has arrived; the consumer or the relay may be"
    " stopped, or the command waits for its date, for a retry, or for a lock on its row, which an"
    " open transaction of the caller itself may hold"
)
_ID_IN_USE_REASON = "another command with this command_id and other content has no outcome yet"


class Session:
    """The state of the requests on one connection. Only the connection's thread uses it.

    Confirms and the reply address are valid for one connection only. A new session therefore
    publishes every open request, also those that an earlier session has published.

    Args:
        broker: The connection.
        destination: Where commands are published.
        user_id: The user name that each command carries, or None.
        requests: The requests to serve.

    Attributes:
        needs_new_reply_address: Whether a request can be served only by a new session.
    """

    def __init__(
        self, broker: Broker, destination: Destination, user_id: str | None, requests: OpenRequests
    ) -> None:
        self._broker = broker
        self._destination = destination
        self._user_id = user_id
        self._requests = requests
        self._publications: dict[Request, PublishStatus] = {}
        self._published_calls: dict[str, list[Request]] = {}  # by `command_id`
        self._retry_times: dict[Request, float] = {}
        # An outcome names only the `command_id`, and each repeat of a command gets one, perhaps
        # after its caller has left. So on one reply address, an id must stand for one content.
        self._content_hash_by_id: dict[str, int] = {}
        self.needs_new_reply_address = False
        self._channel = self._open_channel()

    def step(self) -> None:
        """Publish the requests that are due, poll the connection once, and process its answers.

        Raises:
            BrokerUnavailable: The connection or the channel is lost.
        """
        self._publish_due_requests()
        if self.needs_new_reply_address:
            return
        self._broker.step(POLL_SECONDS)
        self._process_confirms()
        publisher = self._channel.publisher
        if publisher.error:
            raise publisher.error
        if publisher.pending and publisher.is_overdue():
            raise BrokerUnavailable(f"no answer within {CONFIRM_TIMEOUT_SECONDS:g} s")
        # Confirms and outcomes arrive only on the channel that has sent the command. So overlapping
        # calls to other shards can delay the replacement of a channel that the broker refuses.
        is_in_use = publisher.pending or self._publications
        if publisher.was_refused and not is_in_use and not self._broker.blocked:
            self._close_channel()
            self._channel = self._open_channel()

    def _close_channel(self) -> None:
        """Close the channel, and wait for that: the connection may allow only one."""
        publisher = self._channel.publisher
        publisher.close()
        while not (publisher.error or publisher.is_overdue()):
            self._broker.step(POLL_SECONDS)

    def _open_channel(self) -> SendingChannel:
        return SendingChannel(self._broker, self._destination, self._user_id, self._receive_outcome)

    def _publish_due_requests(self) -> None:
        now = monotonic()
        self._retry_times = {
            request: retry_at for request, retry_at in self._retry_times.items() if retry_at > now
        }
        for request in self._requests.snapshot():
            if request in self._publications or request in self._retry_times:
                continue
            if self._broker.blocked:  # Commands of callers that give up must not pile up in memory.
                request.delay_reason = _BLOCKED_REASON
            elif request.wants_outcome and self._is_id_used_by_other_content(request):
                request.delay_reason = _ID_IN_USE_REASON
                if request.message.command_id not in self._published_calls:
                    self.needs_new_reply_address = True
            else:
                self._publish(request)

    def _is_id_used_by_other_content(self, request: Request) -> bool:
        known_hash = self._content_hash_by_id.get(request.message.command_id)
        return known_hash not in (None, request.content_hash)

    def _publish(self, request: Request) -> None:
        message = request.message
        try:
            publication = self._channel.publish(message, wants_outcome=request.wants_outcome)
        except Unsendable as error:
            self._requests.fail(request, ValueError(f"{message.type} cannot be sent: {error}"))
            return
        self._publications[request] = publication
        if request.delay_reason != QUEUE_FULL_MESSAGE:  # That stays the likely cause of a timeout.
            request.delay_reason = _UNCONFIRMED_REASON
        if request.wants_outcome:
            self._published_calls.setdefault(message.command_id, []).append(request)
            hashes = self._content_hash_by_id
            hashes[message.command_id] = request.content_hash
            if len(hashes) > MAX_REMEMBERED_CALLS:
                del hashes[next(iter(hashes))]

    def _process_confirms(self) -> None:
        open_requests = set(self._requests.snapshot())
        for request, publication in list(self._publications.items()):
            if request not in open_requests:
                self._forget(request)
            elif publication.returned:
                self._forget(request)
                error = self._destination.explain_return(request.message.routing_key)
                self._requests.fail(request, error)
            elif publication.nacked:
                self._forget(request)
                self._retry_times[request] = monotonic() + REFUSED_COMMAND_RETRY_SECONDS
                request.delay_reason = QUEUE_FULL_MESSAGE
            elif publication.confirmed and request.wants_outcome and not request.is_abandoned:
                request.is_confirmed = True
                request.delay_reason = _NO_OUTCOME_REASON
            elif publication.confirmed:
                self._requests.succeed(request)
            elif self._broker.blocked:
                request.delay_reason = _BLOCKED_REASON

    def _receive_outcome(self, command_id: str, outcome: ReceivedMessage) -> None:
        for request in self._published_calls.get(command_id, ()):
            self._requests.succeed(request, outcome)

    def _forget(self, request: Request) -> None:
        del self._publications[request]
        if request.wants_outcome:
            command_id = request.message.command_id
            self._published_calls[command_id].remove(request)
            if not self._published_calls[command_id]:
                del self._published_calls[command_id]
