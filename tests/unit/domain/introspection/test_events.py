"""The public events that follow from the domain events of an aggregate."""

from uuid import uuid4

import pytest

from tests.unit.domain.introspection.helpers import ID, USER, content
from worker.testing import MemoryRepository

SLOTS = "@dataclass(frozen=True, kw_only=True, slots=True)"

EVENTS = {
    "slots and a default": (f"{SLOTS}\nclass Opened:\n    limit: int = 0", {"limit": 7}),
    "slots and no default": (f"{SLOTS}\nclass Opened:\n    limit: int", {"limit": 7}),
    "slots in a base": (
        f"{SLOTS}\nclass Limited:\n    limit: int = 0\n"
        "@message\nclass Opened(Limited):\n    note: str = 'new'",
        {"limit": 7, "note": "new"},
    ),
    "a computed field": (
        f"{SLOTS}\nclass Opened:\n    limit: int\n    double: int = field(init=False)\n"
        "    def __post_init__(self): object.__setattr__(self, 'double', 2 * self.limit)",
        {"limit": 7, "double": 14},
    ),
    "a constant field": (
        f"{SLOTS}\nclass Opened:\n    limit: int\n    unit: str = field(init=False, default='EUR')",
        {"limit": 7, "unit": "EUR"},
    ),
    "a value that __post_init__ converts": (
        "@message\nclass Opened:\n    limit: int\n"
        "    def __post_init__(self): object.__setattr__(self, 'limit', 100 * self.limit)",
        {"limit": 700},
    ),
    "an attribute that is not a field": (
        "@message\nclass Opened:\n    limit: int\n"
        "    def __post_init__(self): object.__setattr__(self, '_memo', 1)\n"
        "    @property\n    def is_limited(self): return self.limit > 0",
        {"limit": 7},
    ),
}


@pytest.mark.parametrize(("events", "published"), EVENTS.values(), ids=EVENTS)
def test_an_event_is_published_with_its_values(project, events, published):
    wire = project.start(events=events, opened="Account.Opened(limit=7)")
    (event,) = wire.send("account.Open", account_id=ID)
    assert content(event) == {"account_id": ID, **published}


@pytest.mark.parametrize(("events", "published"), EVENTS.values(), ids=EVENTS)
def test_a_written_event_is_published_with_the_same_values(project, events, published):
    wire = project.start(
        events=events,
        opened="Account.Opened(limit=7)",
        handler="""
        @message
        class Opened(Event, Account.Opened):
            account_id: UUID
        events = (Opened,)
        """,
    )
    (event,) = wire.send("account.Open", account_id=ID)
    assert content(event) == {"account_id": ID, **published}


def opened_with(member: str) -> str:
    return f"@message\nclass Opened:\n    {member}"


def test_an_event_keeps_its_own_field_for_the_key(project):
    wire = project.start(
        events=opened_with("account_id: AccountID"), opened="Account.Opened(account_id=account.id)"
    )
    (event,) = wire.send("account.Open", account_id=ID)
    assert content(event) == {"account_id": ID}


def test_the_attempt_fails_if_that_field_is_not_the_id(project):
    parts = {
        "events": opened_with("account_id: UUID"),
        "opened": "Account.Opened(account_id=uuid4())",
    }
    assert project.start(**parts).send("account.Open", account_id=ID) == []

    bank, repository = project.module, MemoryRepository(project.module.Account, "account")
    with pytest.raises(ValueError, match=r"Opened\.account_id is .*, but the id of its aggregate"):
        bank.Handler(repository).handle(bank.Open(account_id=uuid4()))
    assert repository.saved == []


@pytest.mark.parametrize(
    ("member", "beginning"),
    [
        ("event_id: UUID", "bank.Account.Opened.event_id would become the id of the message"),
        ("event_id: int = 0", "bank.Account.Opened.event_id would become the id of the message"),
        ("command_id: UUID", "bank.Account.Opened.command_id has the name under which"),
        ("timestamp: date", "bank.Account.Opened.timestamp has the type date"),
        ("account_id: str", "bank.Account.Opened.account_id has the type str"),
        ("account_id = property(id)", "bank.Account.Opened.account_id is a property"),
        ("rate: InitVar[int]", "bank.Opened.rate is required, but is not a field"),
    ],
)
def test_an_event_that_cannot_be_published_as_it_is_written_is_refused(project, member, beginning):
    assert project.refusal(events=opened_with(member)).startswith(beginning)


TICKET = "@message\nclass Ticket:\n    event_id: UUID\n"


def test_a_value_object_that_is_taken_for_an_event_is_refused_with_the_remedy(project):
    line = project.refusal(events=f"{TICKET}@message\nclass Opened: ...")
    assert line.endswith("derive the events from an inner `class Event`.")


def test_a_value_object_may_have_an_event_id_if_the_events_are_marked(project):
    wire = project.start(events=f"{TICKET}class Event: ...\n@message\nclass Opened(Event): ...")
    assert [event.type for event in wire.send("account.Open", account_id=ID)] == ["account.Opened"]


def test_an_event_may_generate_its_own_id_and_give_its_own_time(project):
    wire = project.start(
        events=opened_with("timestamp: datetime; event_id: UUID = field(default_factory=uuid4)"),
        opened="Account.Opened(timestamp=datetime(2026, 1, 31, tzinfo=UTC))",
    )
    first, second = (wire.send("account.Open", account_id=id_)[0].body for id_ in (ID, USER))
    assert first["event_id"] != second["event_id"]
    assert first["timestamp"].startswith("2026-01-31T00:00:00")


CUSTOMER = """
@dataclass
class CustomerDTO:
    id: UUID
    version: int = 0

class Customer(AggregateRoot[CustomerDTO]):
    @message
    class Noted: ...

class CustomerHandler(CommandHandler[Customer]):
    {methods}

CUSTOMER = Aggregate(name="customer", handler=CustomerHandler, {entry})
"""
NOTE = """
@message
class Note(Command):
    user_id: UUID
    number: UUID
"""
NOTE_METHOD = "note = handles(Note)(lambda self, command: [])"


@pytest.mark.parametrize(
    ("customer", "key"),
    [
        (NOTE + CUSTOMER.format(methods=NOTE_METHOD, entry=""), "user_id"),
        (NOTE + CUSTOMER.format(methods=NOTE_METHOD, entry="keys=('number',)"), "number"),
        (CUSTOMER.format(methods="...", entry=""), "customer_id"),
        (CUSTOMER.format(methods="...", entry="keys=('number',)"), "number"),
    ],
    ids=["derived key", "keys", "no commands", "no commands and keys"],
)
def test_a_handler_publishes_its_own_events_and_those_of_another_aggregate(project, customer, key):
    wire = project.start(
        before=customer,
        touch="account_id: UUID; customer_id: UUID",
        handler="""
        events = CustomerHandler.events

        def __init__(self, repository, *, customers):
            super().__init__(repository)
            self.customers = customers

        def note(self, customer_id):
            customer = Customer(CustomerDTO(customer_id))
            return self.saved(customer, Customer.Noted(), repository=self.customers)
        """,
        touched="[self.saved(account, Account.Opened()), self.note(command.customer_id)]",
        entry="others={'customer_id': 'customer'},"
        " dependencies=lambda unit, _: {'customers': CUSTOMER.repository(unit)}",
        after="AGGREGATES = (ACCOUNT, CUSTOMER)",
    )
    wire.send("account.Open", account_id=ID)
    events = wire.send("account.Touch", account_id=ID, customer_id=USER)
    assert [(event.type, content(event)) for event in events] == [
        ("account.Opened", {"account_id": ID}),
        ("customer.Noted", {key: USER}),
    ]
