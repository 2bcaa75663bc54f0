from worker.testing import Causes, World

from shop.domain.membership import Bill, Join, Leave
from shop.fees import InvoicePaid


def test_each_bill_pays_for_a_month(world: World) -> None:
    def check() -> None:
        bills = [task for task in world.completed_tasks if isinstance(task, Bill)]
        assert world.view("ann").paid_months == len(bills)

    world.handle(Join(membership_id="ann"))
    world.explore(
        check,
        commands=[Leave(membership_id="ann")],
        results={Bill: lambda task: [Causes(InvoicePaid(customer=task.membership_id))]},
        sample=50,
    )
