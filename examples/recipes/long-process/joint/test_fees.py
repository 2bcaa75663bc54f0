from datetime import timedelta

from billing.component import Collect
from worker.testing import Causes, World

from shop.domain.membership import Bill, Join, Leave


def results_of_bill(task: Bill) -> list[Causes]:
    invoice_id = f"{task.membership_id}-{task.month}"
    return [Causes(Collect(invoice_id=invoice_id, customer=task.membership_id))]


def test_both_components_count_the_same_months(world: World) -> None:
    def check() -> None:
        types = [event.type for event in world.published]
        assert world.view("ann").paid_months == types.count("invoice.Paid")

    world.handle(Join(membership_id="ann"))
    world.explore(
        check,
        commands=[Leave(membership_id="ann")],
        results={Bill: results_of_bill},
        within=timedelta(days=31),
    )
