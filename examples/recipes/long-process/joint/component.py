"""Two components in one test, so that the real handlers of billing give the answers.

    python -m pytest joint -k memory -o component=joint.component

Their aggregates and tasks must differ in their names. This module has no migrations, so its tests
run only on `memory`.

A reaction stands for the subscription. It bypasses the event's JSON, so test the subscription by
`world.deliver` too. It also answers sooner than a real event may: its command always comes before
the membership's later deadlines. To try later answers, list the event in `Causes`.
"""

from billing import component as billing

from shop import component as shop
from shop.domain.membership import RecordFee
from shop.fees import InvoicePaid, invoice_paid


def pass_on_payment(event: billing.Invoice.Paid) -> RecordFee:
    return invoice_paid(InvoicePaid(customer=event.customer))


AGGREGATES = (*shop.AGGREGATES, *billing.AGGREGATES)
TASK_HANDLERS = (*shop.TASK_HANDLERS, *billing.TASK_HANDLERS)
REACTIONS = (pass_on_payment,)
