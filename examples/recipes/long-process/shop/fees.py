from domain import handles, message
from worker import TaskHandler

from shop.domain.membership import Bill, RecordFee


class Fees(TaskHandler):
    @handles(Bill)
    def bill(self, task: Bill) -> None:
        print("Billing", task.membership_id)  # Send the other component a command.


@message
class InvoicePaid:
    customer: str


def invoice_paid(event: InvoicePaid) -> RecordFee:
    return RecordFee(membership_id=event.customer)
