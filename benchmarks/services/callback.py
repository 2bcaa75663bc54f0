"""The application's models, and the three statements that both consumers run for a command."""

from uuid import UUID

from sqlalchemy import ForeignKey
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Base(DeclarativeBase):
    pass


class Record(Base):
    __tablename__ = "entities"
    id: Mapped[UUID] = mapped_column(primary_key=True)
    value: Mapped[str | None]


class Revision(Base):
    __tablename__ = "revisions"
    id: Mapped[int] = mapped_column(primary_key=True)
    entity_id: Mapped[UUID] = mapped_column(ForeignKey(Record.id))
    value: Mapped[str]


def update_value(session: Session, entity_id: UUID, value: str) -> None:
    record = session.get_one(Record, entity_id, with_for_update=True)
    record.value = value
    session.add(Revision(entity_id=entity_id, value=value))
