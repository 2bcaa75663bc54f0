"""Binds the queue of subscriptions to foreign exchanges, without waiting for the broker."""

from collections.abc import Iterable
from functools import partial
from typing import NamedTuple

from pika.channel import Channel

from worker.amqp.broker import Broker
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs.logger import log

RENEW_BINDINGS_INTERVAL_SECONDS = 3.0


class Binding(NamedTuple):
    """The binding of a queue to an exchange, with one routing key."""

    exchange: str
    key: str


def has_wildcard(key: str) -> bool:
    """Tell whether a key is a pattern, which only a topic exchange understands."""
    return not {"*", "#"}.isdisjoint(_split_into_words(key))


def fits_topic_pattern(routing_key: str, pattern: str) -> bool:
    """Tell whether a topic exchange routes a key by a pattern: `*` is a word, `#` any number."""
    words = _split_into_words(routing_key)
    positions = {0}  # the numbers of words that the pattern can have used so far
    for part in _split_into_words(pattern):
        if part == "#":
            positions = set(range(min(positions), len(words) + 1))
        else:
            positions = {at + 1 for at in positions if at < len(words) and part in ("*", words[at])}
        if not positions:
            return False
    return len(words) in positions


def _split_into_words(key: str) -> list[str]:
    return key.split(".") if key else []


class BindingRenewer:
    """Creates bindings again and again, because they vanish with their exchange.

    Each binding gets a throwaway channel, since the broker closes it if the exchange is missing.

    Attributes:
        refusals: The broker's latest refusal of each binding that could not be created.
    """

    def __init__(self, broker: Broker, queue: str, bindings: Iterable[Binding]) -> None:
        self._broker = broker
        self._queue = queue
        self._bindings = sorted(set(bindings))
        self._remaining: list[Binding] = []
        self._is_waiting_for_broker = False
        self._is_bound = False  # whether the broker has confirmed the present binding
        self.refusals: dict[Binding, BrokerUnavailable] = {}

    def renew(self) -> None:
        """Begin to create all bindings, one after the other, unless that is still going on."""
        if not self._is_waiting_for_broker:
            self._remaining = self._bindings[::-1]
            self._bind_next()

    def _bind_next(self) -> None:
        self._is_waiting_for_broker = False
        if not (self._broker.is_open and self._remaining):
            return
        binding = self._remaining.pop()
        self._is_bound = False
        try:
            self._broker.open_channel(
                partial(self._bind, binding), partial(self._on_close, binding)
            )
        except BrokerUnavailable as error:  # This may run in a callback, which must not raise.
            self._broker.mark_failed(error)
        else:
            self._is_waiting_for_broker = True

    def _bind(self, binding: Binding, channel: Channel) -> None:
        def on_bound(_reply: object) -> None:
            self._is_bound = True
            if self.refusals.pop(binding, None):
                log.info("bound to a subscribed exchange", **binding._asdict())
            channel.close()

        channel.queue_bind(self._queue, binding.exchange, binding.key, callback=on_bound)

    def _on_close(self, binding: Binding, reason: BrokerUnavailable) -> None:
        if not self._is_bound and self._broker.is_open:  # The broker has closed only the channel.
            if binding not in self.refusals:
                log.warning(
                    "cannot bind to a subscribed exchange", error=str(reason), **binding._asdict()
                )
            self.refusals[binding] = reason
        self._bind_next()
