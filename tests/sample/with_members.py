"""Aggregates with every kind of field and id: `AGGREGATES=tests.sample.with_members`."""

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from typing import Annotated, Any, Literal
from uuid import UUID

import sqlalchemy as sa

from domain import AggregateRoot, CommandHandler, JsonValue, Meta
from persistence.mapping import Mapping
from worker import Aggregate

metadata = sa.MetaData()


class State(Enum):
    OPEN = "open"
    CLOSED = "closed"


@dataclass(frozen=True)
class Address:
    street: str

    def __post_init__(self) -> None:
        if not self.street:
            raise ValueError("no street")


@dataclass
class MemberDTO:
    id: int
    mail: str | None
    state: State | None
    type: Literal["person", "firm"] | None
    is_paid: bool | None
    fee: Annotated[Decimal, Meta(digits=6, places=2)] | None
    score: float | None
    after: date | None
    seen_at: datetime | None
    sponsor: UUID | None
    value: int | None
    period: timedelta | None
    address: Address | None
    extra: JsonValue
    version: int = 0


@dataclass
class LockerDTO:
    id: str
    floor: int | None
    state: State | None
    size: str | None
    opened_at: datetime | None
    version: int = 0


@dataclass
class BadgeDTO:
    id: UUID
    version: int = 0


@dataclass(frozen=True)
class BadgeView:
    id: UUID
    version: int

    def __post_init__(self) -> None:
        if self.version < 0:
            raise RuntimeError("negative version")


class UuidText(sa.TypeDecorator[UUID]):
    impl = sa.Text
    cache_ok = True

    def process_bind_param(self, value: Any, dialect: sa.Dialect) -> str:
        return str(value.hex)

    def process_result_value(self, value: Any, dialect: sa.Dialect) -> UUID:
        return UUID(value)


class Member(AggregateRoot[MemberDTO]):
    pass


class Locker(AggregateRoot[LockerDTO]):
    pass


class Badge(AggregateRoot[BadgeDTO]):
    pass


class MemberHandler(CommandHandler[Member]):
    pass


class LockerHandler(CommandHandler[Locker]):
    pass


class BadgeHandler(CommandHandler[Badge]):
    pass


members = sa.Table("members", metadata)
lockers = sa.Table(
    "lockers",
    metadata,
    sa.Column("code", sa.String(20), key="id", primary_key=True),
    sa.Column("order", sa.SmallInteger, key="floor"),
    sa.Column("state", sa.Text),
    sa.Column("size", sa.Enum("small", "large", name="locker_size")),
    sa.Column("opened_at", sa.DateTime),
    sa.Column("version", sa.Integer, nullable=False),
)
badges = sa.Table(
    "badges",
    metadata,
    sa.Column("id", UuidText, primary_key=True),
    sa.Column("version", sa.Integer, nullable=False),
)

AGGREGATES = (
    Aggregate(name="member", handler=MemberHandler, mapping=Mapping(MemberDTO, members)),
    Aggregate(name="locker", handler=LockerHandler, mapping=Mapping(LockerDTO, lockers)),
    Aggregate(
        name="badge", handler=BadgeHandler, mapping=Mapping(BadgeDTO, badges), view=BadgeView
    ),
)
