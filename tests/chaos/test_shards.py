"""`examples/shop` on the two shards of docs/how-to/shards.md, whose processes are killed."""

import os
import shlex
from collections import defaultdict
from contextlib import ExitStack, closing
from itertools import count

import httpx
import pytest

from examples.shards import routing_key
from tests.chaos.order_runs import ProcessGroup, private_broker, wait_while_running
from tests.support import pages
from tests.support.foreign import Subscriber
from tests.support.system import ROOT, System
from tools.example.stage import answers
from worker.tooling.dev.ports import find_free_port

PAGE = "how-to/shards.md"
ROLES = ("consume", "relay", "tasks")
SENT_BY_HAND = 7  # by the page's `shop send`
CARDS = ("ok", "ok", "ok", "ok", "ok", "ok", "ok", "declined", "unreachable", "lost")
ORDERS = range(100, 160)
EVENTS_BY_CARD = {
    "ok": ["Placed", "Paid", "Shipped"],
    "declined": ["Placed", "Declined"],
    "unreachable": ["Placed", "Expired"],
    "lost": ["Placed", "Expired", "RefundRequested", "Refunded"],
}
REFUNDS_BY_CARD = {"ok": [False], "declined": [], "unreachable": [], "lost": [True]}
CARD_BY_ORDER = {SENT_BY_HAND: "ok"} | {order: CARDS[order % len(CARDS)] for order in ORDERS}

SENDER = """
import sys
from decimal import Decimal

from shop.domain.order import Line, Place
from worker import Client

lines = (Line(sku="tea", quantity=2, unit_price=Decimal("4.50")),)
with Client() as client:
    for order, card in zip(sys.argv[1::2], sys.argv[2::2]):
        client.send(Place(order_id=int(order), lines=lines, card=card))
"""


def exported(example):
    lines = pages.example(PAGE, example).splitlines()
    return dict(line.removeprefix("export ").split("=", 1) for line in lines if "export" in line)


class Component:
    """A project of `examples` on a new database, with one process of each role."""

    def __init__(self, system, roles):
        self.system = system
        system.call("migrate")
        system.call("declare")
        self.groups = {role: ProcessGroup(system, role, 1, {}, [ROOT]) for role in roles}

    def kill(self, *roles):
        for role in roles:
            self.groups[role].kill()

    def restart(self):
        for group in self.groups.values():
            group.replace_ended()

    def make_due(self, type_):
        self.system.call("waiting", "now", "--all", "--include-planned", f"--type={type_}", "--yes")

    def end_leases(self):
        """Let the minute pass for which the tasks of a killed process stay claimed."""
        self.system.execute("UPDATE retries SET task_due_at = now() WHERE task_lease IS NOT NULL")


class Scene:
    """Two shards of shop, shipping, the fake provider, and a subscriber of shop."""

    def __init__(self, stack, postgresql_server, folder):
        self._stack = stack
        self._server = postgresql_server
        self._folders = (folder / str(number) for number in count())
        self._amqp_url = stack.enter_context(private_broker())
        port = find_free_port()
        self._provider_url = f"http://127.0.0.1:{port}"

        self.sender = self._create_system("shop", exported("send-to-shards"))
        self.sender.start(f"--port={port}", module="shop.fake_provider")
        self.settings = [exported("shard-settings"), exported("second-shard-settings")]
        self.shards = [
            Component(self._create_system("shop", each), ROLES) for each in self.settings
        ]
        self.shipping = Component(self._create_system("shipping", {}), ROLES[:2])
        for shard in self.shards:
            shard.system.call("declare")  # The exchange of shipping exists now.
        self.subscriber = stack.enter_context(closing(Subscriber(self._amqp_url, "shop.events")))
        self.wait(lambda: answers(self._provider_url), "the provider")

    def _create_system(self, project, settings):
        folder = next(self._folders)
        folder.mkdir()
        variables = {
            "COMPONENT_NAME": project,
            "AGGREGATES": f"{project}.component",
            "PYTHONPATH": os.pathsep.join([str(ROOT / "examples" / project), str(ROOT)]),
            "PAYMENTS_URL": self._provider_url,
            "no_proxy": "127.0.0.1",
            **settings,
        }
        variables.pop("DATABASE_URL", None)
        database_url = self._stack.enter_context(self._server.database())
        system = System(self._amqp_url, database_url, folder, **variables)
        return self._stack.enter_context(closing(system))

    def wait(self, condition, description):
        groups = [group for each in (*self.shards, self.shipping) for group in each.groups.values()]
        processes = [process for group in groups for process in group.processes]
        wait_while_running(processes, condition, description)

    def place(self, orders):
        """Start a program that sends orders with `Client`."""
        script = self.sender.folder / "place_orders.py"
        script.write_text(SENDER)
        arguments = [str(each) for order in orders for each in (order, CARD_BY_ORDER[order])]
        path = os.pathsep.join(map(str, [script.parent, ROOT / "examples/shop", ROOT]))
        return self.sender.start(*arguments, module=script.stem, PYTHONPATH=path)

    def set_provider(self, mode):
        httpx.put(f"{self._provider_url}/mode", json={"mode": mode}, trust_env=False)

    def count(self, table, where="true"):
        return sum(shard.system.count(table, where) for shard in self.shards)

    def wait_for_orders(self, state, card):
        expected = [*CARD_BY_ORDER.values()].count(card)
        self.wait(lambda: self.count("orders", f"state = '{state}'") == expected, f"{state} orders")

    def refunds_by_order(self):
        """Return for each order whether each of its charges is refunded."""
        refunds = {order: [] for order in CARD_BY_ORDER}
        for charge in httpx.get(f"{self._provider_url}/charges", trust_env=False).json():
            refunds[charge["order"]].append(charge["is_refunded"])
        return refunds

    def events_by_order(self):
        """Return the types of the events of each order, without those that came again."""
        events = defaultdict(list)
        for event in {each.body["event_id"]: each for each in self.subscriber.all()}.values():
            events[event.body.get("order_id")].append(event.type.removeprefix("order."))
        return events


def kill_during_charges(scene, shard, orders):
    """Kill all processes of a shard while it charges cards, and new orders arrive."""
    scene.set_provider("slow")
    sender = scene.place(orders)
    scene.wait(lambda: shard.system.count("retries", "task_lease IS NOT NULL") >= 4, "charges")
    shard.kill(*ROLES)
    assert shard.system.count("retries", "task_lease IS NOT NULL"), "The kill has met no task."
    scene.set_provider("up")
    shard.end_leases()
    shard.restart()
    assert sender.wait(60) == 0, sender.log()


def kill_in_a_batch(scene, shard, cause_work):
    """Kill all processes of a shard while some work waits for the table of orders."""
    system = shard.system
    is_blocked = "datname = current_database() AND wait_event_type = 'Lock'"
    with system.locked("orders"):
        cause_work()
        scene.wait(lambda: system.count("pg_stat_activity", is_blocked), "a blocked batch")
        shard.kill(*ROLES)
    shard.end_leases()
    shard.restart()


@pytest.mark.server
@pytest.mark.timeout(400)
def test_each_order_is_on_one_shard_is_charged_once_and_ends_rightly(postgresql_server, tmp_path):
    with ExitStack() as stack:
        scene = Scene(stack, postgresql_server, tmp_path)
        first, second = scene.shards
        scene.shipping.kill("consume")  # Its events are needed for a later kill.
        del scene.shipping.groups["consume"]
        scene.sender.call(*shlex.split(pages.example(PAGE, "send-to-shards").splitlines()[-1])[1:])
        kill_during_charges(scene, second, ORDERS)
        scene.wait_for_orders("paid", "ok")
        scene.wait_for_orders("declined", "declined")

        kill_in_a_batch(scene, first, lambda: scene.shipping.system.start("consume"))
        scene.wait_for_orders("shipped", "ok")

        lost = [order for order, card in CARD_BY_ORDER.items() if card == "lost"]
        scene.wait(lambda: all(map(scene.refunds_by_order().get, lost)), "the lost charges")
        kill_in_a_batch(scene, second, lambda: second.make_due("order.Expire"))
        first.make_due("order.Expire")
        scene.wait(lambda: not scene.count("orders", "state = 'open'"), "the deadlines")

        kill_in_a_batch(scene, first, lambda: first.make_due("RunSchedule"))
        second.make_due("RunSchedule")
        scene.wait_for_orders("refunded", "lost")
        scene.wait(lambda: not scene.count("outbox"), "the last events")

        for shard, settings in zip(scene.shards, scene.settings, strict=True):
            own = {each for each in CARD_BY_ORDER if routing_key(each) in settings["SHARD_KEYS"]}
            assert {order for (order,) in shard.system.query("SELECT id FROM orders")} == own
        cards = CARD_BY_ORDER.items()
        assert scene.events_by_order() == {order: EVENTS_BY_CARD[card] for order, card in cards}
        assert scene.refunds_by_order() == {order: REFUNDS_BY_CARD[card] for order, card in cards}
        assert scene.count("dead_letters") == scene.shipping.system.count("dead_letters") == 0
