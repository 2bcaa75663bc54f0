"""Keeps `shop` and `shipping` under load, and kills them while events are on their way."""

import signal
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from enum import Enum
from random import Random
from time import monotonic
from typing import NamedTuple
from uuid import uuid4

from sqlalchemy import text

from tests.chaos.order_runs import wait_while_running
from tests.chaos.subscriptions.examples import RunningExample
from tests.support.foreign import SentCommand
from tests.support.postgresql import connect
from tests.support.waiting import wait_for

ORDERS_PER_BURST = 10
BURST_INTERVAL_SECONDS = 0.1
MAX_UNSHIPPED_ORDERS = 200
# A mutant can fill the backlog with lost orders, so the load is then slowed down, not stopped.
SECONDS_PER_ORDER_WHEN_FULL = 0.5
MAX_SECONDS_UNTIL_KILL = 2.0
# If orders stay unshipped while nothing is left to do for so long, the checker reports them.
IDLE_SECONDS_UNTIL_GIVING_UP = 10.0

_DELETION_LOCK_KEY = 1
_CREATE_DELETION_TRIGGER = """
    CREATE FUNCTION wait_for_lock() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN PERFORM pg_advisory_xact_lock_shared({key}); RETURN OLD; END';
    CREATE TRIGGER wait_for_lock BEFORE DELETE ON outbox
    FOR EACH ROW WHEN (OLD.type = '{type}') EXECUTE FUNCTION wait_for_lock()
"""
_BLOCKED_SESSIONS = "FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))"


class Moment(Enum):
    """When an example is killed."""

    RANDOM = "at random, with events in flight"
    BEFORE_DELETION = "between publishing and deleting events"


class Kill(NamedTuple):
    """A kill of processes of one example.

    Attributes:
        victim: The example's name.
        roles: The processes that were killed.
        moment: When it was killed.
        events_in_flight: The events for it that were published, but had not taken effect.
        events_returned: The events that it had received, and that went back to its queue.
    """

    victim: str
    roles: Sequence[str]
    moment: Moment
    events_in_flight: int
    events_returned: int


class Scene:
    """Both examples, and a customer who places orders during each wait for a kill.

    Attributes:
        order_ids: The ids of the orders that were sent so far.
    """

    def __init__(self, shop: RunningExample, shipping: RunningExample, random: Random) -> None:
        self._shop = shop
        self._shipping = shipping
        self._examples = shop, shipping
        self._random = random
        self._sender = shop.system.sender()
        self._next_burst_at = 0.0
        self.order_ids = range(1, 1)
        for each in self._examples:
            event_type = each.example.event_for_other
            each.system.execute(
                _CREATE_DELETION_TRIGGER.format(key=_DELETION_LOCK_KEY, type=event_type)
            )

    def wait_until_subscribed(self) -> None:
        """Wait until both read their events. A consumer binds its queue before it reads."""
        self._wait_for(
            lambda: all(each.is_reading_events() for each in self._examples), "both subscriptions"
        )

    def kill(self, victim: RunningExample, roles: Sequence[str], moment: Moment) -> Kill:
        """Kill processes of an example under load, and start new ones."""
        self._wait_under_load(victim.is_reading_events, "the subscription")
        applied_before = victim.count_applied_events()
        self._wait_under_load(lambda: victim.count_applied_events() > applied_before, "progress")
        kill_at = monotonic() + self._random.uniform(0, MAX_SECONDS_UNTIL_KILL)
        self._wait_under_load(lambda: monotonic() >= kill_at, "the random moment")
        if moment is Moment.BEFORE_DELETION:
            with self._relay_blocked_before_deletion(victim):
                counts = self._freeze_and_kill(victim, roles)
        else:
            self._wait_under_load(lambda: self._freeze_if_events_in_flight(victim), "an event")
            counts = self._freeze_and_kill(victim, roles)
        victim.restart()
        return Kill(victim.example.name, roles, moment, *counts)

    def settle(self) -> None:
        """Wait until all work is done, and stop the consumers, which return what they hold."""
        self.wait_until_subscribed()
        busy_at = monotonic()

        def has_settled() -> bool:
            nonlocal busy_at
            if self._has_work():
                busy_at = monotonic()
                return False
            has_given_up = monotonic() - busy_at > IDLE_SECONDS_UNTIL_GIVING_UP
            return has_given_up or not self._count_unshipped_orders()

        self._wait_for(has_settled, "the end of all work")
        # `has_settled` may have read the outbox just before the last commit.
        self._wait_for(lambda: not self._has_work(), "the last events")
        for each in self._examples:
            each.system.stop("consume")

    def count_events_in_flight(self, receiver: RunningExample) -> int:
        """Count the events for an example that were published, but have not taken effect."""
        published_ids = set(self._other_than(receiver).ids_of_events_for_other())
        return max(0, len(published_ids) - receiver.count_applied_events())

    def _freeze_if_events_in_flight(self, victim: RunningExample) -> bool:
        if not self.count_events_in_flight(victim):
            return False
        victim.signal(signal.SIGSTOP)
        if self.count_events_in_flight(victim):
            return True
        victim.signal(signal.SIGCONT)
        return False

    def _freeze_and_kill(self, victim: RunningExample, roles: Sequence[str]) -> tuple[int, int]:
        """Kill an example, and return the numbers of events in flight and of returned events."""
        # The publisher is frozen meanwhile, so that only returned events make the queue grow.
        publisher = self._other_than(victim)
        victim.signal(signal.SIGSTOP)
        publisher.signal(signal.SIGSTOP)
        publisher.subscriber.all()
        in_flight = self.count_events_in_flight(victim)
        ready_before = victim.system.waiting(victim.subscription_queue)
        victim.kill(roles)
        wait_for(lambda: not victim.is_reading_events(), "the broker to notice the kill")
        ready_after = victim.system.waiting(victim.subscription_queue)
        publisher.signal(signal.SIGCONT)
        victim.signal(signal.SIGCONT)
        return in_flight, ready_after - ready_before

    @contextmanager
    def _relay_blocked_before_deletion(self, victim: RunningExample) -> Iterator[None]:
        """Enter when the relay has published events for the other example, and waits to delete."""
        with connect(victim.system.database_url) as session:
            session.execute(text(f"SELECT pg_advisory_lock({_DELETION_LOCK_KEY})"))
            count_blocked = text(f"SELECT count(*) {_BLOCKED_SESSIONS}")
            self._wait_under_load(lambda: session.scalar(count_blocked), "the relay's deletion")
            yield
            # The session of the killed relay would otherwise go on when it gets the lock.
            session.execute(text(f"SELECT pg_terminate_backend(pid) {_BLOCKED_SESSIONS}"))
            wait_for(lambda: not session.scalar(count_blocked), "the end of the relay's session")

    def _has_work(self) -> bool:
        return any(each.find_places_with_work() for each in self._examples)

    def _other_than(self, example: RunningExample) -> RunningExample:
        return self._shipping if example is self._shop else self._shop

    def _count_unshipped_orders(self) -> int:
        return len(self.order_ids) - self._shop.count_applied_events()

    def _place_orders_if_due(self) -> None:
        if monotonic() < self._next_burst_at:
            return
        if self._count_unshipped_orders() < MAX_UNSHIPPED_ORDERS:
            count, pause_seconds = ORDERS_PER_BURST, BURST_INTERVAL_SECONDS
        else:
            count, pause_seconds = 1, SECONDS_PER_ORDER_WHEN_FULL
        self._next_burst_at = monotonic() + pause_seconds
        burst = range(self.order_ids.stop, self.order_ids.stop + count)
        self._sender.send_at_once(map(_place_command, burst))
        self.order_ids = range(self.order_ids.start, burst.stop)

    def _wait_under_load(self, condition: Callable[[], object], description: str) -> None:
        def place_orders_and_check() -> object:
            self._place_orders_if_due()
            return condition()

        self._wait_for(place_orders_and_check, description)

    def _wait_for(self, condition: Callable[[], object], description: str) -> None:
        processes = [*self._shop.processes, *self._shipping.processes]
        wait_while_running(processes, condition, description)


def _place_command(order_id: int) -> SentCommand:
    lines = [{"sku": "tea", "quantity": 2, "unit_price": "4.50"}]
    body = {"command_id": str(uuid4()), "order_id": order_id, "card": "ok", "lines": lines}
    return SentCommand("order.Place", body)
