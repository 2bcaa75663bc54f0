"""A private counter that numbers public coupons: `AGGREGATES=tests.sample.with_private_events`."""

from dataclasses import dataclass, field

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Repository,
    handles,
)
from schemas import EventSchema, fields
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Count(Command):
    counter_id: int
    note: str = ""
    votes: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class CountInternally(InternalCommand):
    counter_id: int


@dataclass(frozen=True, kw_only=True)
class Issue(Command):
    """Count, and then create a coupon."""

    counter_id: int
    coupon_id: int


@dataclass(frozen=True, kw_only=True)
class Print(Command):
    """Change a coupon, and then count."""

    coupon_id: int
    counter_id: int
    note: str = ""


@dataclass
class CounterDTO:
    id: int
    version: int = 0


class Counter(AggregateRoot[CounterDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Counted:
        note: str = ""
        votes: dict[str, int] = field(default_factory=dict)


class CountedWithoutVotes(EventSchema):
    message = Counter.Counted

    counter_id = fields.Integer(required=True)
    note = fields.Text(required=True)


class Counted(EventSchema):
    message = Counter.Counted
    version = 2


@dataclass
class CouponDTO:
    id: int
    version: int = 0


class Coupon(AggregateRoot[CouponDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Issued:
        """The coupon exists."""

    @dataclass(frozen=True, kw_only=True)
    class Printed:
        """The coupon is on paper."""


class CountingHandler(CommandHandler[Counter]):
    @handles(Count)
    def count(self, command: Count) -> Change:
        return self._counted(command.counter_id, note=command.note, votes=command.votes)

    @handles(CountInternally)
    def count_internally(self, command: CountInternally) -> Change:
        return self._counted(command.counter_id)

    def _counted(self, counter_id: int, **values) -> Change:
        counter = self.repository.find(counter_id) or Counter(CounterDTO(counter_id))
        return self.saved(counter, Counter.Counted(**values))


class CouponHandler(CommandHandler[Coupon]):
    events = CountingHandler.events

    def __init__(self, repository: Repository[Coupon], counters: Repository[Counter]) -> None:
        super().__init__(repository)
        self.counters = counters

    @handles(Print)
    def print(self, command: Print) -> list[Change]:
        coupon = self.repository.get(command.coupon_id)
        counter = self.counters.get(command.counter_id)
        return [
            self.saved(coupon, Coupon.Printed()),
            self.saved(counter, Counter.Counted(note=command.note), repository=self.counters),
        ]


class CounterHandler(CountingHandler):
    events = CouponHandler.events

    def __init__(self, repository: Repository[Counter], coupons: Repository[Coupon]) -> None:
        super().__init__(repository)
        self.coupons = coupons

    @handles(Issue)
    def issue(self, command: Issue) -> list[Change]:
        coupon = Coupon(CouponDTO(command.coupon_id))
        issued = self.saved(coupon, Coupon.Issued(), repository=self.coupons)
        return [self._counted(command.counter_id), issued]


def count_again(event: Counter.Counted, counter_id: int) -> CountInternally | None:
    return CountInternally(counter_id=counter_id) if event.note == "twice" else None


COUPON: Aggregate = Aggregate(
    name="coupon",
    handler=CouponHandler,
    others={"counter_id": "counter"},
    dependencies=lambda unit_of_work, _: {"counters": COUNTER.repository(unit_of_work)},
)
COUNTER: Aggregate = Aggregate(
    name="counter",
    handler=CounterHandler,
    publish=False,
    schemas=(CountedWithoutVotes, Counted),
    others={"coupon_id": "coupon"},
    dependencies=lambda unit_of_work, _: {"coupons": COUPON.repository(unit_of_work)},
)
AGGREGATES = (COUPON, COUNTER)
REACTIONS = (count_again,)

TABLES = (COUPON.mapping.table, COUNTER.mapping.table)

# No migration creates these tables, so other tests must not find them among the program's tables.
for _table in TABLES:
    _table.metadata.remove(_table)


def make_table(engine: Engine) -> None:
    """Create the tables of coupons and counters."""
    for table in TABLES:
        table.create(engine, checkfirst=True)
