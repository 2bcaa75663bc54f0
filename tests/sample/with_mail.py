"""Members whose tasks do not name them, in a table whose id is the column `public_id`."""

from dataclasses import dataclass, field
from datetime import date, timedelta
from uuid import UUID

import sqlalchemy as sa

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    JsonValue,
    Task,
    handles,
)
from persistence import Mapping
from worker import Aggregate, Subscription, TaskHandler, on_give_up


@dataclass(frozen=True, kw_only=True)
class Visit:
    """A value object, with a mapping inside."""

    estimate: int = 0
    guests: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class Join(Command):
    """Create a member, send two mails, and later greet the sponsor."""

    member_id: UUID
    address: str = "nobody"
    born: date | None = None
    visits: dict[str, Visit] = field(default_factory=dict)
    sponsor: UUID | None = None
    extra: JsonValue = None


@dataclass(frozen=True, kw_only=True)
class Greet(InternalCommand):
    """Tell a member of another one."""

    member_id: UUID
    text: str


@dataclass(frozen=True, kw_only=True)
class SendMail(Task):
    """Send a mail."""

    to: str
    visits: dict[str, Visit]


@dataclass
class MemberDTO:
    id: UUID
    address: str
    version: int = 0


class Member(AggregateRoot[MemberDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Joined:
        """The member was created."""

        address: str
        born: date | None
        visits: dict[str, Visit]


class MemberHandler(CommandHandler[Member]):
    @handles(Join)
    def join(self, command: Join) -> Change:
        self.repository.require_new(command.member_id)
        member = Member(MemberDTO(command.member_id, command.address))
        joined = Member.Joined(address=command.address, born=command.born, visits=command.visits)
        mail = SendMail(to=command.address, visits=command.visits)
        change = self.saved(member, joined).then(mail).then(mail, after=timedelta(days=30))
        if command.sponsor is None:
            return change
        greeting = Greet(member_id=command.sponsor, text=command.address)
        return change.then(greeting, after=timedelta(days=1))

    @handles(Greet)
    def greet(self, command: Greet) -> Change:
        return self.unchanged()


class Mailer(TaskHandler):
    @handles(SendMail)
    def send(self, task: SendMail) -> None:
        """Send nothing."""

    @on_give_up(SendMail)
    def give_up(self, task: SendMail, reason: str) -> None:
        """Tell nobody."""


@dataclass(frozen=True, kw_only=True)
class Billed:
    """The fields that are read of a foreign event."""

    member_id: UUID
    shares: dict[str, int]


def billed(event: Billed) -> Greet:
    return Greet(member_id=event.member_id, text="billed")


members = sa.Table(
    "members",
    sa.MetaData(),
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("public_id", sa.Uuid, nullable=False, unique=True),
    sa.Column("address", sa.Text, nullable=False),
    sa.Column("version", sa.Integer, nullable=False),
)
MAPPING = Mapping(MemberDTO, members, {"id": members.c.public_id})
AGGREGATES = (Aggregate(name="member", handler=MemberHandler, mapping=MAPPING, snapshot=True),)
TASK_HANDLERS = (Mailer,)
SUBSCRIPTIONS = (Subscription("billing", "Billed", billed, key="bill.*"),)
