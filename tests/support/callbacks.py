"""An application's models, and an application service that runs any function on its session."""

import json
from collections.abc import Callable
from contextvars import ContextVar
from copy import copy
from uuid import UUID

from sqlalchemy import CheckConstraint, ForeignKey, MetaData, event, insert, select, text
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship

from domain import Change, Command, DomainError, handles, message
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, outbox, retries
from tests.sample.things import THING
from tests.support import messages
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from tests.support.waiting import wait_for
from worker import Service, ServiceHandler
from worker.amqp.intake import Delivery
from worker.composition import ComponentDefinition, Reaction, compose_definition
from worker.consumer.pending import BatchSizer

Body = Callable[["Callbacks"], Change | None]
_BODIES = ContextVar[list[Body]]("bodies")


class Base(DeclarativeBase):
    metadata = MetaData()


class Account(Base):
    __tablename__ = "app_accounts"
    __table_args__ = (CheckConstraint("balance >= 0"),)
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    balance: Mapped[int] = mapped_column(default=0)
    postings: Mapped[list["Posting"]] = relationship(
        cascade="all, delete-orphan", order_by="Posting.id"
    )


class Posting(Base):
    __tablename__ = "app_postings"
    id: Mapped[int] = mapped_column(primary_key=True)
    account_id: Mapped[int] = mapped_column(ForeignKey(Account.id))
    note: Mapped[str] = mapped_column(unique=True)


class Remark(Base):
    """Its hooks refuse an empty text, and credit the account 2."""

    __tablename__ = "app_remarks"
    text: Mapped[str] = mapped_column(primary_key=True)


@event.listens_for(Remark, "before_insert")
def _credit(mapper, connection, remark):
    if not remark.text:
        raise DomainError("A remark needs a text.")
    connection.execute(text("UPDATE app_accounts SET balance = balance + 1 WHERE id = 2"))


@message
class Run(Command):
    key: int
    number: int


class Callbacks(ServiceHandler):
    @message
    class Ran:
        note: str

    def __init__(self, unit):
        self.unit = unit

    @handles(Run)
    def run(self, command: Run) -> Change:
        return _BODIES.get()[command.number](self) or self.done()


CALLBACKS = Service(
    name="callback",
    handler=Callbacks,
    key="key",
    metadata=Base.metadata,
    dependencies=lambda unit, _: {"unit": unit},
)


def create_tables(database: Database, account_count: int = 2) -> None:
    """Create the application's tables anew, with accounts from 1 on that have 10 each."""
    Base.metadata.drop_all(database.engine)
    Base.metadata.create_all(database.engine)
    accounts = [{"id": number + 1, "balance": 10} for number in range(account_count)]
    database.write(insert(Account), accounts)


class Consumer:
    """A consumer's loop without a broker, for the application service and for things.

    `source` is the `database` of that service, and `changes` are settings.
    """

    def __init__(
        self, database: Database, aggregate=THING, source=None, reactions=(), **changes
    ) -> None:
        self.database = database
        service = CALLBACKS
        if source is not None:
            service = copy(CALLBACKS)
            service.database = source
        definition = ComponentDefinition(
            (aggregate,),
            reactions=tuple(map(Reaction, reactions)),
            services=(service,),
            publication_exchanges=("bank",),
        )
        self.component = compose_definition(settings(**changes), definition)
        self.component.database.dispose()
        self.component.database = database
        self.parts = LoopParts(self.component, sizer=BatchSizer(1000, 10))
        self._bodies: list[Body] = []
        self._count = 0
        _BODIES.set(self._bodies)

    def send(self, body: Body, key: int = 1, **properties) -> None:
        self.send_command("callback.Run", {"key": key, "number": self.add(body)}, **properties)

    def add(self, body: Body) -> int:
        """Return the number with which `Run` calls a body."""
        self._bodies.append(body)
        return len(self._bodies) - 1

    def send_command(self, type: str, fields: dict, **properties) -> None:
        self._count += 1
        body = {**fields, "command_id": str(UUID(int=self._count))}
        delivery = Delivery(self._count, False, messages.message(type, body, **properties))
        self.parts.intake.waiting.append(delivery)

    def step(self):
        return self.parts.loop.step()

    def settle(self) -> list[int]:
        """Apply all that was sent. Return the size of each batch."""
        steps = range(200 + self._count)
        sizes = [len(self.step().settled) for _ in steps if self.parts.loop.unsettled]
        assert not self.parts.loop.unsettled
        return [size for size in sizes if size]

    def settle_waiting(self) -> None:
        """Apply the waiting commands as they become due, until none is left."""

        def is_done() -> bool:
            self.parts.scheduler.wake_up()
            self.step()
            return not self.waiting()

        wait_for(is_done, "the end of the waiting commands")

    def run(self, *bodies: Body) -> list[str]:
        """Apply a backlog of commands for different keys. Return all statuses so far."""
        for body in bodies:
            self.send(body, key=self._count + 1)
        self.settle()
        return self.statuses()

    def statuses(self) -> list[str]:
        query = select(inbox.c.status).order_by(inbox.c.command_id)
        return [status for (status,) in self.database.read(query)]

    def published(self) -> list[tuple[str, dict]]:
        return [(row["type"], json.loads(row["body"])) for row in rows(self.database, outbox)]

    def waiting(self) -> list[dict]:
        return rows(self.database, retries)

    def reasons(self) -> list[str]:
        return [row["reason"] for row in rows(self.database, dead_letters)]

    def balances(self) -> list[int]:
        query = select(Account.balance).order_by(Account.id)
        return [balance for (balance,) in self.database.read(query)]


def credit(account_id: int = 1) -> Body:
    def body(handler):
        handler.session.get(Account, account_id, with_for_update=True).balance += 1

    return body
