from pathlib import Path

from worker import Aggregate, Subscription

from shop.domain.membership import MembershipHandler
from shop.fees import Fees, invoice_paid

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="membership", handler=MembershipHandler),)
TASK_HANDLERS = (Fees,)
SUBSCRIPTIONS = (Subscription("billing.events", "invoice.Paid", invoice_paid),)
