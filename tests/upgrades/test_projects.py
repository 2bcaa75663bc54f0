"""A project goes from one release to the next: of the component, or of its own classes."""

from contextlib import closing
from pathlib import Path
from subprocess import CalledProcessError
from uuid import uuid4

import pytest

from persistence.schema.history import MigrationHistory
from tests.support.changing_shop import choose, edit
from tests.support.checker import check
from tests.support.databases import on_empty_postgresql
from tests.support.foreign import SentCommand
from tests.support.project import ROOT
from tests.support.shop import ORDER, Shop, later_component
from tests.support.system import System
from tests.support.waiting import wait_for
from tests.upgrades.orders import command
from tests.upgrades.shop import Shop as Project

LATER = f"""
import sqlalchemy as sa
from alembic import op
revision, down_revision = "c999", {MigrationHistory().parents_of("c999")[0]!r}
def upgrade():
    op.add_column("inbox", sa.Column("later", sa.Text(), server_default="x", nullable=False))
    op.create_table("later", sa.Column("id", sa.Integer(), primary_key=True))
"""
BATCHES = """
@dataclass(frozen=True)
class Batch:
    quantity: int
    sold: int = 0


@dataclass(frozen=True, kw_only=True)
class Allocate(Command):
    order_id: OrderID


"""
ALLOCATE = """
    @handles(Allocate)
    def allocate(self, command: Allocate) -> Change:
        order = self.repository.get(command.order_id)
        (batch,) = order.dto.batches or (Batch(1),)
        if batch.sold == batch.quantity:
            return self.saved(order, order.Updated(value="none left"))
        order.dto.batches = (Batch(batch.quantity, batch.sold + 1),)
        return self.saved(order, order.Updated(value="allocated"))
"""


def add_batches(shop: Shop) -> None:
    """Give each order a batch of one piece, which `order.Allocate` sells if it is still there."""
    shop.add("batches: tuple[Batch, ...] = ()")
    module = shop.folder / ORDER
    edit(module, r"(?=@dataclass\(eq=False\))", BATCHES)
    module.write_text(module.read_text() + ALLOCATE)


def traffic(orders: list[str]) -> list[SentCommand]:
    def sent(kind: str, order: str, **more: str) -> SentCommand:
        return SentCommand(f"order.{kind}", {"command_id": str(uuid4()), "order_id": order, **more})

    updates = [sent("UpdateValue", order, value=f"{n}") for n in range(8) for order in orders]
    return [*(sent("Create", order) for order in orders), *updates]


@pytest.mark.slow
def test_a_project_takes_a_later_component_and_goes_back_without_loss(
    amqp_url: str, postgresql_database: str, tmp_path: Path
) -> None:
    shop = Shop.begin(tmp_path)
    before = {"PYTHONPATH": shop.path()}
    later = {"PYTHONPATH": shop.path(later_component(tmp_path / "later", LATER))}
    system = System(amqp_url, postgresql_database, tmp_path, AGGREGATES="shop.component")
    small = {"PREFETCH_COUNT": "20", "BATCH_SIZE": "10", "LOG_LEVEL": "debug"}
    small["SINGLE_ACTIVE_CONSUMER"] = "false"  # both work at once
    sent: list[SentCommand] = []
    consumers = []

    def send() -> None:
        more = traffic([str(uuid4()) for _ in range(10)])
        system.sender().send(more)
        sent.extend(more)

    def start(component: dict[str, str], *roles: str) -> None:
        for role in roles:
            process = system.start(role, root=shop.folder, **component, **small)
            process.wait_for_log("consuming" if role == "consume" else "relaying")
        consumers.append(process)

    try:
        for word in ("migrate", "declare"):
            system.call(word, root=shop.folder, **before)
        subscriber = system.subscriber()
        start(before, "relay", "consume")
        send()
        assert "c999" in system.call("migrate", root=shop.folder, **later)
        start(later, "consume")
        send()
        wait_for(lambda: subscriber.distinct() == len(sent), "the events of both", 60)
        assert all('"batch"' in one.log() for one in consumers), "one of the two has done nothing"
        for role in ("consume", "relay"):
            system.stop(role)
        assert "newer than this program" in system.call("migrate", root=shop.folder, **before)
        start(before, "relay", "consume")
        send()
        wait_for(lambda: subscriber.distinct() == len(sent), "the events after the way back", 60)
        wait_for(lambda: system.waiting() == system.count("outbox") == 0, "nothing left")
        assert check(system, sent, subscriber.all(), table="orders", in_order=[]).problems == []
    finally:
        system.close()


@pytest.mark.slow
@on_empty_postgresql
def test_a_sold_out_batch_is_not_allocated_again_after_its_part_is_renamed(
    amqp_url: str, empty_database_url: str, tmp_path: Path
) -> None:
    shop = Shop.begin(tmp_path)
    add_batches(shop)
    order = str(uuid4())
    with closing(System(amqp_url, empty_database_url, tmp_path)) as system:
        system.module = "shop"
        first = Project(system, shop.folder, ROOT)
        first.call("new", "migration", "batches")
        first.call("migrate")
        first.call("declare")
        _, event = first.apply(command("Create", order), command("Allocate", order))
        assert event["value"] == "allocated"

        folder = shop.copy(tmp_path / "second").folder
        (folder / ORDER).write_text((folder / ORDER).read_text().replace("sold", "taken"))
        second = Project(system, folder, ROOT)
        second.call("new", "migration", "rename")
        with pytest.raises(CalledProcessError) as stopped:
            second.call("migrate")
        assert "The part *.sold of orders.batches has vanished" in stopped.value.stderr
        choose(folder / "shop/persistence/migrations/0003_rename.py", '"*.sold", "*.taken"')
        second.call("migrate")
        second.call("verify")
        (event,) = second.apply(command("Allocate", order))
        assert event["value"] == "none left"
