"""Publish commands to the broker as any other program would, and receive their outcomes."""

from collections import deque
from collections.abc import Callable, Mapping

from worker.amqp.broker import Broker
from worker.amqp.publisher import Publisher, PublishStatus
from worker.amqp.sending_channel import (
    QUEUE_FULL_MESSAGE,
    CommandMessage,
    Destination,
    SendingChannel,
    explain_missing_exchange,
    is_user_id_refusal,
)
from worker.amqp.wire import ReceivedMessage
from worker.client.outcome import Result, result_of
from worker.operations.drafts import CommandDraft
from worker.runtime.exceptions import BrokerUnavailable, QueueMissing
from worker.runtime.showing import json_text

__all__ = ["QUEUE_FULL_MESSAGE", "CommandSender", "is_rejection_or_failure"]

MAX_UNCONFIRMED_COMMANDS = 1000  # sending pauses while this many await the broker's confirm


def is_rejection_or_failure(outcome: ReceivedMessage) -> bool:
    """Return whether an outcome says that its command was rejected or has failed.

    `CommandAccepted` counts as applied.
    """
    return result_of(outcome) is not Result.APPLIED


class CommandSender:
    """Publish commands, without waiting for the confirm of each.

    Args:
        broker: The connection to the broker.
        destination: Where commands are published.
        on_confirm: Called with each command and whether the broker accepted it, in sending order.
        on_outcome: Called once with each command and its outcome. Without it, no reply is asked.
        headers: Further headers for every command.

    Attributes:
        pending_commands: The commands whose confirm or outcome is still expected, by their id.
    """

    def __init__(
        self,
        broker: Broker,
        destination: Destination,
        on_confirm: Callable[[CommandDraft, bool], None],
        on_outcome: Callable[[CommandDraft, ReceivedMessage], None] | None = None,
        headers: Mapping[str, str | int] | None = None,
    ) -> None:
        self._broker = broker
        self._destination = destination
        self._on_confirm = on_confirm
        self._on_outcome = on_outcome
        self._headers = headers or {}
        self.pending_commands: dict[str, CommandDraft] = {}
        self._unconfirmed: deque[tuple[CommandDraft, PublishStatus]] = deque()
        self._is_user_id_checked = False
        self._channel = self._open_channel(broker.user)

    @property
    def _publisher(self) -> Publisher:
        return self._channel.publisher

    def send(self, command: CommandDraft) -> None:
        """Publish a command. Raise `QueueMissing` if the broker has returned any command."""
        if self._publisher.pending >= MAX_UNCONFIRMED_COMMANDS:
            self._publisher.wait(lambda: self._publisher.pending <= MAX_UNCONFIRMED_COMMANDS // 2)
        self.pending_commands[command.command_id] = command
        if self._is_user_id_checked:
            publication = self._publish(command)
        else:
            publication = self._publish_and_check_user_id(command)
        self._unconfirmed.append((command, publication))
        self._call_confirm_callbacks()

    def finish(self) -> None:
        """Wait until the broker has confirmed or refused every command."""
        self._publisher.wait(lambda: not self._publisher.pending)
        self._call_confirm_callbacks()

    def step(self, seconds: float) -> None:
        """Process confirms and outcomes from the broker, waiting at most this long for any."""
        self._broker.step(seconds)
        if self._publisher.error:
            raise self._publisher.error
        self._call_confirm_callbacks()

    def _open_channel(self, user_id: str | None) -> SendingChannel:
        on_outcome = self._receive_outcome if self._on_outcome else None
        return SendingChannel(self._broker, self._destination, user_id, on_outcome)

    def _receive_outcome(self, command_id: str, outcome: ReceivedMessage) -> None:
        command = self.pending_commands.pop(command_id, None)
        if command and self._on_outcome:
            self._on_outcome(command, outcome)

    def _publish(self, command: CommandDraft) -> PublishStatus:
        body = json_text(command.content).encode()
        message = CommandMessage(
            command.type,
            command.version,
            command.command_id,
            body,
            self._headers,
            routing_key=command.routing_key,
        )
        return self._channel.publish(message, wants_outcome=self._on_outcome is not None)

    def _publish_and_check_user_id(self, command: CommandDraft) -> PublishStatus:
        """Publish a command, and if the broker refuses its `user_id`, omit that from now on."""
        publication = self._publish(command)
        try:
            self._publisher.wait(lambda: not self._publisher.pending)
        except BrokerUnavailable as error:
            if advice := explain_missing_exchange(error):
                raise QueueMissing(advice) from error
            if not is_user_id_refusal(error):
                raise
            self._channel = self._open_channel(user_id=None)
            publication = self._publish(command)
        self._is_user_id_checked = True
        return publication

    def _call_confirm_callbacks(self) -> None:
        """Call `on_confirm`, in sending order, for the commands that the broker acked or nacked."""
        while self._unconfirmed:
            command, publication = self._unconfirmed[0]
            if not (publication.confirmed or publication.nacked):
                return
            self._unconfirmed.popleft()
            if publication.returned:
                raise self._destination.explain_return(command.routing_key)
            if publication.nacked or not self._on_outcome:
                self.pending_commands.pop(command.command_id, None)
            self._on_confirm(command, not publication.nacked)
