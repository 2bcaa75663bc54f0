from domain import Listener
from persistence import UnitOfWork
from prometheus_client import Counter

EVENTS = Counter("shop_voucher_events", "Events of vouchers.")


def count_events(unit_of_work: UnitOfWork) -> Listener:
    return lambda _: EVENTS.inc()
