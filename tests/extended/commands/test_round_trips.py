"""Count the round trips to PostgreSQL for which an order waits, at a proxy before each process."""

from collections.abc import Iterator
from contextlib import ExitStack, closing
from uuid import uuid4

import pytest
from sqlalchemy import make_url

from benchmarks.orders.workload import CREATE_TABLE
from persistence.engine.sessions import PLAN_LIFETIME_SECONDS
from tests.support.samples import command
from tests.support.system import System
from tests.support.trips import RecordingProxy, now
from tests.support.waiting import hold, wait_for

MAX_ORDERS = 60
STEPS_UNTIL = {
    "event": ["place", "publish placed"],
    "reply": ["place", "publish reply"],
    "payment": ["place", "charge", "pay", "publish paid"],
}


class Shop:
    """The order process of the benchmarks, with the settings of production."""

    def __init__(self, system: System, proxies: ExitStack) -> None:
        def behind_proxy(server_url: str) -> tuple[RecordingProxy, str]:
            port = make_url(server_url).port
            assert port is not None
            proxy = proxies.enter_context(closing(RecordingProxy(port)))
            return proxy, server_url.replace(f":{port}", f":{proxy.port}")

        def start(role: str, **settings: str) -> RecordingProxy:
            proxy, url = behind_proxy(system.database_url)
            system.start(role, DATABASE_URL=url, **settings)
            return proxy

        system.execute(CREATE_TABLE)
        self.replies = system.replies()
        self._events = system.subscriber()
        self._sender = system.sender()
        self._broker, amqp_url = behind_proxy(system.amqp_url)
        self._relay = start("relay", AMQP_URL=amqp_url)
        self._consumer = start("consume")
        self._tasks = start("tasks")

    def order(self, reply_to: str | None) -> dict[str, int]:
        """Place an order, and return the round trips of each step."""
        self._events.heard.clear()
        self.replies.heard.clear()
        order_id = str(uuid4())
        place = command("order.Place", {"reply_to": reply_to}, order_id=order_id, has_card=True)
        sent = now()
        self._sender.send([place])
        wait_for(lambda: self._events.of_type("order.Paid"), "the payment")

        # Each commit wakes the next process. All that this one does from then on is counted.
        trips = {}
        placed, trips["place"] = until_commit(self._consumer, order_id, sent)
        charged, trips["charge"] = until_commit(self._tasks, "order.Pay", placed)
        paid, trips["pay"] = until_commit(self._consumer, "order.Paid", charged)
        trips["publish placed"] = self._until_published("order.Placed", placed)
        trips["publish paid"] = self._until_published("order.Paid", paid)
        if reply_to:
            wait_for(lambda: self.replies.heard, "the reply")
            trips["publish reply"] = self._until_published(reply_to, placed)
        return trips

    def _until_published(self, text: str, after: int) -> int:
        return self._relay.trips(after, self._broker.first(text, after).sent)


def until_commit(proxy: RecordingProxy, text: str, after: int) -> tuple[int, int]:
    """Return the moment at which a write of this text is committed, and the trips including it."""
    committed = proxy.commit_of(proxy.first(text, after)).sent
    return committed, proxy.trips(after, committed) + 1


@pytest.fixture
def shop(make_system, migrated_postgresql_url) -> Iterator[Shop]:
    system = make_system(migrated_postgresql_url, AGGREGATES="benchmarks.orders.aggregate")
    with ExitStack() as proxies:
        yield Shop(system, proxies)


def require_trips(shop: Shop, reply_to: str | None, pause: float, **limits: int) -> None:
    """Place orders until the limits are kept.

    Timed polls fall into a step by chance, and more often on a slow machine. So each step counts
    with the fewest trips that it has taken.
    """
    orders = []
    for _ in range(MAX_ORDERS):
        hold(pause)
        orders.append(shop.order(reply_to))
        fewest = {step: min(order[step] for order in orders) for step in orders[0]}
        totals = {name: sum(fewest[step] for step in STEPS_UNTIL[name]) for name in limits}
        if all(totals[name] <= limits[name] for name in limits):
            return
    pytest.fail(f"The round trips are {totals}, and not {limits}: {fewest}")


def test_an_order_at_an_idle_consumer_waits_for_few_round_trips(shop):
    require_trips(shop, None, pause=0.05, event=6, payment=19)
    # For a `reply_to`, the consumer first looks for incoming commands.
    require_trips(shop, shop.replies.queue, pause=0.05, event=7, reply=8, payment=20)
    # Now the relay first discards its plans.
    require_trips(shop, shop.replies.queue, pause=PLAN_LIFETIME_SECONDS, event=8, reply=9)
