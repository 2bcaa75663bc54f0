"""Publishes commands to their queue or exchange, and receives outcomes by direct reply-to."""

from collections.abc import Callable, Mapping
from typing import NamedTuple

from pika import BasicProperties

from persistence.config.project import cli_program_name
from worker.amqp.broker import Broker
from worker.amqp.publisher import Publisher, PublishStatus
from worker.amqp.reply_codes import AMQP_NOT_FOUND, AMQP_PRECONDITION_FAILED
from worker.amqp.wire import (
    CAUSATION_HEADER,
    DIRECT_REPLY_QUEUE,
    ReceivedMessage,
    amqp_properties_for_new_command,
)
from worker.runtime.exceptions import BrokerUnavailable, QueueMissing

QUEUE_FULL_MESSAGE = "the broker refused it; the queue may be full"


class CommandMessage(NamedTuple):
    """A command in the form in which it is published.

    Attributes:
        type: The public name of the command.
        version: The schema version.
        command_id: The id of the command.
        body: The JSON body.
        headers: The headers other than the schema version.
        correlation_id: The sender's correlation id, if it has one.
        routing_key: The key that selects its shard. None for a command without an aggregate.
        expiration_milliseconds: How long it may wait in the queue. None for no limit.
    """

    type: str
    version: int
    command_id: str
    body: bytes
    headers: Mapping[str, str | int] = {}
    correlation_id: str | None = None
    routing_key: str | None = None
    expiration_milliseconds: int | None = None

    def properties(self, reply_to: str | None, user_id: str | None = None) -> BasicProperties:
        """Build the AMQP properties with which it is published."""
        properties = amqp_properties_for_new_command(
            self.type, self.command_id, self.version, reply_to, user_id
        )
        properties.headers = {**(properties.headers or {}), **self.headers}
        properties.correlation_id = self.correlation_id
        if self.expiration_milliseconds is not None:
            properties.expiration = str(self.expiration_milliseconds)
        return properties


class Destination(NamedTuple):
    """Where commands are published: to the exchange of shards if there is one, else to a queue.

    `is_remote` is true for the queue of another component.
    """

    queue: str
    exchange: str | None = None
    is_remote: bool = False

    def exchange_and_key(self, routing_key: str | None) -> tuple[str, str]:
        """Return how a command is published. One without a routing key goes to the queue."""
        if self.exchange and routing_key:
            return self.exchange, routing_key
        return "", self.queue

    def explain_return(self, routing_key: str | None) -> QueueMissing:
        """Build the error for a command that the broker has returned."""
        if self.is_remote:
            return QueueMissing(
                f"There is no queue {self.queue} in the virtual host of AMQP_URL. Check the"
                " argument `queue`, and that the other component has been started there."
            )
        declare = f"`{cli_program_name()} declare`"
        if self.exchange and routing_key:
            return QueueMissing(
                f"No shard has bound the routing key {routing_key} of the exchange {self.exchange}."
                f" Start the shard whose SHARD_KEYS list it, or run {declare} with its settings."
            )
        return QueueMissing(
            f"There is no queue {self.queue} on this broker. Check COMPONENT_NAME, and"
            f" start the worker or run {declare} to create the queue."
        )


class SendingChannel:
    """An AMQP channel for sending commands. The constructor waits until it is open.

    Args:
        broker: The connection to the broker.
        destination: Where commands are published.
        user_id: The user name that each command carries for `ALLOWED_SENDERS`, or None.
        on_outcome: Called with a command's id and its outcome, while the connection is polled.

    Attributes:
        publisher: Tracks the broker's confirms, and the error that has closed the channel.
    """

    def __init__(
        self,
        broker: Broker,
        destination: Destination,
        user_id: str | None,
        on_outcome: Callable[[str, ReceivedMessage], None] | None,
    ) -> None:
        self._destination = destination
        self._user_id = user_id
        self.publisher = Publisher(broker)
        self.publisher.wait(lambda: self.publisher.ready)
        if on_outcome:
            # The correlation id cannot identify the command, since a sender may reuse its own.
            self.publisher.consume_direct_replies(
                lambda outcome: on_outcome(str(outcome.headers.get(CAUSATION_HEADER)), outcome)
            )

    def publish(self, command: CommandMessage, *, wants_outcome: bool) -> PublishStatus:
        """Publish a command without waiting. The result will record the broker's answer."""
        reply_to = DIRECT_REPLY_QUEUE if wants_outcome else None
        properties = command.properties(reply_to, self._user_id)
        exchange, key = self._destination.exchange_and_key(command.routing_key)
        return self.publisher.publish(exchange, key, command.body, properties)


def is_user_id_refusal(error: BrokerUnavailable) -> bool:
    """Return whether the broker has closed a channel because of a command's `user_id`.

    After a login with a token, the broker may know the user by another name than the URL has.
    """
    return error.code == AMQP_PRECONDITION_FAILED and "user_id" in str(error)


def explain_missing_exchange(error: BrokerUnavailable) -> str | None:
    """Return the advice if the broker has closed a channel for lack of an exchange; else None."""
    if error.code != AMQP_NOT_FOUND or "no exchange" not in str(error):
        return None
    return (
        f"The exchange of commands is missing: {error}. Check COMMAND_EXCHANGE, and start the"
        f" shards or run `{cli_program_name()} declare` with the settings of each."
    )
