"""The models and the commands of purses, which begin as an application service."""

from sqlalchemy import Engine, ForeignKey, MetaData, insert
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

from domain import Command, DomainError, InternalCommand, message


class Base(DeclarativeBase):
    metadata = MetaData()


class Purse(Base):
    __tablename__ = "purses"
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    balance: Mapped[int]
    version: Mapped[int] = mapped_column(server_default="1")


class Line(Base):
    __tablename__ = "purse_lines"
    id: Mapped[int] = mapped_column(primary_key=True)
    purse_id: Mapped[int] = mapped_column(ForeignKey(Purse.id))
    note: Mapped[str]


class Overdrawn(DomainError):
    """The purse has too little."""


@message
class Book(Command):
    """Its note may be `fails once`, `confirm`, or `confirm later`."""

    purse_id: int
    cents: int
    note: str = ""


@message
class Confirm(InternalCommand):
    purse_id: int
    note: str


def make_table(engine: Engine, purse_count: int = 20) -> None:
    Base.metadata.create_all(engine)
    with engine.begin() as connection:
        purses = [{"id": number + 1, "balance": 100} for number in range(purse_count)]
        connection.execute(insert(Purse), purses)
