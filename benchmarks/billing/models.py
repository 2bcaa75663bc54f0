"""The application's tables. dramatiq imports this, too, so it needs nothing but SQLAlchemy."""

from datetime import date, datetime
from typing import Any
from uuid import UUID

from sqlalchemy import BigInteger, DateTime, ForeignKey, Index, String, func, text
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

PARTITION_COUNT = 24  # of the ledger, one for each month
FIRST_YEAR = 2026

TRIGGERS_SQL = """
    CREATE FUNCTION set_updated_at() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN NEW.updated_at = now(); RETURN NEW; END';
    CREATE TRIGGER set_updated_at BEFORE UPDATE ON accounts
        FOR EACH ROW EXECUTE FUNCTION set_updated_at();
    CREATE FUNCTION audit_plan() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO plan_changes (account_id, old_plan, new_plan)
            VALUES (NEW.id, OLD.plan, NEW.plan);
        RETURN NULL;
    END $$;
    CREATE TRIGGER audit_plan AFTER UPDATE OF plan ON accounts
        FOR EACH ROW EXECUTE FUNCTION audit_plan()
"""


class Base(DeclarativeBase):
    pass


class Customer(Base):
    __tablename__ = "customers"
    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(200))
    paid_cents: Mapped[int] = mapped_column(BigInteger, server_default="0")


class Account(Base):
    __tablename__ = "accounts"
    __table_args__ = (
        Index("uq_open_email", "email", unique=True, postgresql_where=text("closed_at IS NULL")),
    )
    id: Mapped[UUID] = mapped_column(primary_key=True)
    customer_id: Mapped[int] = mapped_column(ForeignKey("customers.id"), index=True)
    number: Mapped[int] = mapped_column(unique=True)
    email: Mapped[str] = mapped_column(String(200))
    plan: Mapped[str] = mapped_column(String(50))
    currency: Mapped[str] = mapped_column(String(3), default="EUR")
    settings: Mapped[dict[str, Any]] = mapped_column(JSONB)
    balance: Mapped[int] = mapped_column(BigInteger, default=0)
    invoice_count: Mapped[int] = mapped_column(default=0)
    closed_at: Mapped[datetime | None] = mapped_column(DateTime(True))
    edited_at: Mapped[datetime | None] = mapped_column(DateTime(True), onupdate=func.now())
    updated_at: Mapped[datetime] = mapped_column(DateTime(True), server_default=func.now())
    version: Mapped[int] = mapped_column(server_default="1")


class Invoice(Base):
    __tablename__ = "invoices"
    id: Mapped[UUID] = mapped_column(primary_key=True)
    account_id: Mapped[UUID] = mapped_column(ForeignKey("accounts.id"), index=True)
    number: Mapped[str] = mapped_column(String(30), unique=True)
    cents: Mapped[int] = mapped_column(BigInteger)
    status: Mapped[str] = mapped_column(String(20), default="open")
    created_at: Mapped[datetime] = mapped_column(DateTime(True), server_default=func.now())


class LedgerEntry(Base):
    __tablename__ = "ledger"
    __table_args__ = ({"postgresql_partition_by": "RANGE (booked_on)"},)
    id: Mapped[UUID] = mapped_column(primary_key=True)
    booked_on: Mapped[date] = mapped_column(primary_key=True)
    account_id: Mapped[UUID] = mapped_column(ForeignKey("accounts.id"), index=True)
    cents: Mapped[int] = mapped_column(BigInteger)


class PlanChange(Base):
    """The audit, which only the trigger writes."""

    __tablename__ = "plan_changes"
    id: Mapped[int] = mapped_column(primary_key=True)
    account_id: Mapped[UUID] = mapped_column(ForeignKey("accounts.id"))
    old_plan: Mapped[str] = mapped_column(String(50))
    new_plan: Mapped[str] = mapped_column(String(50))


def first_of_month(number: int) -> date:
    """Return the day on which a partition of the ledger begins."""
    return date(FIRST_YEAR + number // 12, number % 12 + 1, 1)


def invoice_number(account_number: int, count: int) -> str:
    return f"{account_number}-{count}"
