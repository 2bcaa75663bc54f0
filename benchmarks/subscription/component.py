"""A subscription with a trial period and 36 monthly charges, which billing answers by events.

The third year has a discount. An invoice that has failed is charged again when the customer gives
a new card. The farewell mail states the total, so it waits until each charge has its answer.
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    Task,
    handles,
)
from worker import Aggregate, Subscription, TaskHandler

TRIAL = timedelta(days=14)
MONTH = timedelta(days=30)
LAST_PERIOD = 36
FIRST_DISCOUNTED_PERIOD = 25
DISCOUNT_CENTS = 100


@dataclass(frozen=True, kw_only=True)
class Subscribe(Command):
    customer_id: str
    cents: int
    card: str


@dataclass(frozen=True, kw_only=True)
class ChangePlan(Command):
    customer_id: str
    cents: int


@dataclass(frozen=True, kw_only=True)
class ChangeCard(Command):
    customer_id: str
    card: str


@dataclass(frozen=True, kw_only=True)
class Cancel(Command):
    customer_id: str


@dataclass(frozen=True, kw_only=True)
class EndTrial(InternalCommand):
    customer_id: str


@dataclass(frozen=True, kw_only=True)
class Renew(InternalCommand):
    customer_id: str


@dataclass(frozen=True, kw_only=True)
class Expire(InternalCommand):
    customer_id: str


@dataclass(frozen=True, kw_only=True)
class RecordPayment(InternalCommand):
    customer_id: str
    period: int


@dataclass(frozen=True, kw_only=True)
class RecordFailure(InternalCommand):
    customer_id: str
    period: int
    card: str


@dataclass(frozen=True, kw_only=True)
class Charge(Task):
    customer_id: str
    period: int
    cents: int
    card: str


@dataclass(frozen=True, kw_only=True)
class SendWelcome(Task):
    customer_id: str


@dataclass(frozen=True, kw_only=True)
class SendReminder(Task):
    customer_id: str
    period: int


@dataclass(frozen=True, kw_only=True)
class SendFarewell(Task):
    customer_id: str
    paid_cents: int


@dataclass(frozen=True, kw_only=True)
class InvoicePaid:
    customer: str
    period: int


@dataclass(frozen=True, kw_only=True)
class InvoiceFailed:
    customer: str
    period: int
    card: str


@dataclass
class CustomerDTO:
    """Period 0 is the trial. `pending` and `failed` have the cents of invoices by their period."""

    id: str
    cents: int
    card: str
    subscribed_at: datetime
    period_ends_at: datetime
    period: int = 0
    pending: dict[str, int] = field(default_factory=dict)
    failed: dict[str, int] = field(default_factory=dict)
    paid_cents: int = 0
    has_left: bool = False
    version: int = 0


class Customer(AggregateRoot[CustomerDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        period: int

    def begin_period(self) -> Charge:
        self.dto.period += 1
        if self.dto.period == FIRST_DISCOUNTED_PERIOD:
            self.dto.cents -= DISCOUNT_CENTS
        return self._charge(self.dto.period, self.dto.cents)

    def change_plan(self, cents: int) -> None:
        has_discount = self.dto.period >= FIRST_DISCOUNTED_PERIOD
        self.dto.cents = cents - DISCOUNT_CENTS if has_discount else cents

    def change_card(self, card: str) -> list[Charge]:
        self.dto.card = card
        invoices = sorted(self.dto.failed.items())
        self.dto.failed = {}
        return [self._charge(int(period), cents) for period, cents in invoices]

    def record_payment(self, period: int) -> None:
        self.dto.paid_cents += self.dto.pending.pop(str(period), 0)

    def record_failure(self, period: int, card: str) -> Charge | SendReminder:
        cents = self.dto.pending.pop(str(period), 0)
        if card != self.dto.card:
            return self._charge(period, cents)
        self.dto.failed[str(period)] = cents
        return SendReminder(customer_id=self.id, period=period)

    def _charge(self, period: int, cents: int) -> Charge:
        self.dto.pending[str(period)] = cents
        return Charge(customer_id=self.id, period=period, cents=cents, card=self.dto.card)


class CustomerHandler(CommandHandler[Customer]):
    @handles(Subscribe)
    def subscribe(self, command: Subscribe) -> Change:
        self.repository.require_new(command.customer_id)
        ends_at = self.now + TRIAL
        dto = CustomerDTO(command.customer_id, command.cents, command.card, self.now, ends_at)
        change = self._save(Customer(dto), SendWelcome(customer_id=dto.id))
        return change.then(EndTrial(customer_id=dto.id), at=ends_at)

    @handles(ChangePlan)
    def change_plan(self, command: ChangePlan) -> Change:
        customer = self._get_subscribed(command.customer_id)
        customer.change_plan(command.cents)
        return self._save(customer)

    @handles(ChangeCard)
    def change_card(self, command: ChangeCard) -> Change:
        customer = self._get_subscribed(command.customer_id)
        return self._save(customer, *customer.change_card(command.card))

    @handles(Cancel)
    def cancel(self, command: Cancel) -> Change:
        return self._end(self._get_subscribed(command.customer_id))

    @handles(EndTrial)
    def end_trial(self, command: EndTrial) -> Change:
        customer = self.repository.get(command.customer_id)
        if customer.dto.has_left:
            return self.unchanged()  # cancelled in the trial
        return self._begin_period(customer)

    @handles(Renew)
    def renew(self, command: Renew) -> Change:
        customer = self.repository.get(command.customer_id)
        if customer.dto.has_left:
            return self.unchanged()
        return self._begin_period(customer)

    @handles(Expire)
    def expire(self, command: Expire) -> Change:
        customer = self.repository.get(command.customer_id)
        if customer.dto.has_left:
            return self.unchanged()  # cancelled in the last period
        return self._end(customer)

    @handles(RecordPayment)
    def record_payment(self, command: RecordPayment) -> Change:
        customer = self.repository.get(command.customer_id)
        customer.record_payment(command.period)
        return self._save(customer)

    @handles(RecordFailure)
    def record_failure(self, command: RecordFailure) -> Change:
        customer = self.repository.get(command.customer_id)
        return self._save(customer, customer.record_failure(command.period, command.card))

    def _get_subscribed(self, customer_id: str) -> Customer:
        customer = self.repository.get(customer_id)
        if customer.dto.has_left:
            raise DomainError("The subscription has ended.")
        return customer

    def _begin_period(self, customer: Customer) -> Change:
        customer.dto.period_ends_at += MONTH
        change = self._save(customer, customer.begin_period())
        deadline = Expire if customer.dto.period == LAST_PERIOD else Renew
        return change.then(deadline(customer_id=customer.id), at=customer.dto.period_ends_at)

    def _end(self, customer: Customer) -> Change:
        customer.dto.has_left = True
        return self._save(customer)

    def _save(self, customer: Customer, *tasks: Task) -> Change:
        change = self.saved(customer, Customer.Changed(period=customer.dto.period))
        for task in tasks:
            change.then(task)
        if customer.dto.has_left and not customer.dto.pending:
            change.then(SendFarewell(customer_id=customer.id, paid_cents=customer.dto.paid_cents))
        return change


class Providers(TaskHandler):
    """The methods are empty, because `explore` does not call them."""

    @handles(Charge)
    def charge(self, task: Charge) -> None: ...

    @handles(SendWelcome)
    def send_welcome(self, task: SendWelcome) -> None: ...

    @handles(SendReminder)
    def send_reminder(self, task: SendReminder) -> None: ...

    @handles(SendFarewell)
    def send_farewell(self, task: SendFarewell) -> None: ...


def invoice_paid(event: InvoicePaid) -> RecordPayment:
    return RecordPayment(customer_id=event.customer, period=event.period)


def invoice_failed(event: InvoiceFailed) -> RecordFailure:
    return RecordFailure(customer_id=event.customer, period=event.period, card=event.card)


AGGREGATES = (Aggregate(name="customer", handler=CustomerHandler),)
TASK_HANDLERS = (Providers,)
SUBSCRIPTIONS = (
    Subscription("billing.events", "invoice.Paid", invoice_paid),
    Subscription("billing.events", "invoice.Failed", invoice_failed),
)
