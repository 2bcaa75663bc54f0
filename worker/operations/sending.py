"""Commands as any other program sends them, what becomes of each, and an end for the unwanted."""

from collections import deque
from collections.abc import Callable
from dataclasses import dataclass

from domain.messages import CommandFailed, CommandRejected
from persistence.config.project import program
from worker.amqp.broker import Broker
from worker.amqp.channels import Publisher, Sending
from worker.amqp.topology import PRECONDITION_FAILED
from worker.amqp.wire import DIRECT_REPLY, Message, properties_of_new_command
from worker.operations.drafts import Draft
from worker.runtime.exceptions import BrokerUnavailable, QueueMissing
from worker.runtime.showing import json_text

ON_THEIR_WAY = 1000  # commands that may wait for the broker's confirm at a time
SHOWN = 50  # dead letters, events or other commands that are told of a command
OF_LETTERS = "id", "died_at", "kind", "reason", "type"
FULL = "the broker refused it; the queue may be full"


def is_refusal(outcome: Message) -> bool:
    return outcome.type in {CommandRejected.__name__, CommandFailed.__name__}


@dataclass(eq=False)
class Sender:
    """Sends commands to one queue, many on their way at a time."""

    _broker: Broker
    _queue: str
    # Hears whether the broker has taken a command, in the order of sending.
    _settled: Callable[[Draft, bool], None]
    # Hears of the outcome, once; nobody is asked for any without it.
    _answered: Callable[[Draft, Message], None] | None = None

    def __post_init__(self) -> None:
        self.open: dict[str, Draft] = {}  # by id, those of which something is still to be heard
        self._on_their_way: deque[tuple[Draft, Sending]] = deque()
        self._user = self._broker.user
        self._is_known = False  # whether the broker takes what we send in this user's name
        self._publisher = self._opened()

    def _opened(self) -> Publisher:
        publisher = Publisher(self._broker)
        publisher.wait(lambda: publisher.ready)
        if self._answered:
            publisher.hear_replies(self._hear)
        return publisher

    def _hear(self, outcome: Message) -> None:
        command = self.open.pop(str(outcome.headers.get("causation-id")), None)
        if command and self._answered:
            self._answered(command, outcome)

    def send(self, command: Draft) -> None:
        """Hand a command over; raise `QueueMissing` once one was found to have no queue."""
        if self._publisher.pending >= ON_THEIR_WAY:
            self._publisher.wait(lambda: self._publisher.pending <= ON_THEIR_WAY // 2)
        self.open[command.command_id] = command
        sending = self._publish(command) if self._is_known else self._publish_first(command)
        self._on_their_way.append((command, sending))
        self._settle()

    def _publish(self, command: Draft) -> Sending:
        reply_to = DIRECT_REPLY if self._answered else None
        properties = properties_of_new_command(
            command.type, command.command_id, command.version, reply_to, self._user
        )
        body = json_text(command.content).encode()
        return self._publisher.publish("", self._queue, body, properties)

    def _publish_first(self, command: Draft) -> Sending:
        """Send without a user if the broker knows us by another name: a token may have one."""
        sending = self._publish(command)
        try:
            self._publisher.wait(lambda: not self._publisher.pending)
        except BrokerUnavailable as error:
            if error.code != PRECONDITION_FAILED or "user_id" not in str(error):
                raise
            self._user, self._publisher = None, self._opened()
            sending = self._publish(command)
        self._is_known = True
        return sending

    def finish(self) -> None:
        self._publisher.wait(lambda: not self._publisher.pending)
        self._settle()

    def step(self, seconds: float) -> None:
        self._broker.step(seconds)
        if self._publisher.error:
            raise self._publisher.error
        self._settle()

    def _settle(self) -> None:
        """Look at the first ones, as far as the broker has said something of them."""
        waiting = self._on_their_way
        while waiting and (waiting[0][1].confirmed or waiting[0][1].nacked):
            command, sending = waiting.popleft()
            if sending.returned:
                raise QueueMissing(
                    f"There is no queue {self._queue} on this broker. Is COMPONENT_NAME right,"
                    f" and has the worker been started, or `{program()} declare`?"
                )
            if sending.nacked or not self._answered:
                self.open.pop(command.command_id, None)
            self._settled(command, not sending.nacked)


from worker.operations.drafts import Draft as Draft  # noqa  TEMPORARY
from worker.operations.events import Event as Event  # noqa  TEMPORARY
from worker.operations.waiting import cancel as cancel  # noqa  TEMPORARY
from worker.operations.waiting import cancel_at_once as cancel_at_once  # noqa  TEMPORARY
from worker.operations.events import content_of as content_of  # noqa  TEMPORARY
from worker.operations.waiting import described as described  # noqa  TEMPORARY
from worker.operations.drafts import draft as draft  # noqa  TEMPORARY
from worker.operations.events import is_of_interest as is_of_interest  # noqa  TEMPORARY
from worker.operations.drafts import json_or_text as json_or_text  # noqa  TEMPORARY
from worker.operations.waiting import why_left as why_left  # noqa  TEMPORARY
