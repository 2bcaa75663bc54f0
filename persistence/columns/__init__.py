"""The metadata of all tables, and the column types that both databases store exactly."""

import sqlalchemy as sa

from persistence.columns.choices import Choice, LiteralText
from persistence.columns.decimals import ExactDecimal
from persistence.columns.durations import Duration
from persistence.columns.scalars import FiniteFloat, SerialKey, Timestamp
from persistence.columns.value_objects import ValueObject

__all__ = [
    "Choice",
    "Duration",
    "ExactDecimal",
    "FiniteFloat",
    "LiteralText",
    "SerialKey",
    "Timestamp",
    "ValueObject",
    "metadata",
]

metadata = sa.MetaData(
    naming_convention={
        "ix": "ix_%(table_name)s_%(column_0_N_name)s",
        "uq": "uq_%(table_name)s_%(column_0_N_name)s",
        "ck": "ck_%(table_name)s_%(constraint_name)s",
        "fk": "fk_%(table_name)s_%(column_0_N_name)s_%(referred_table_name)s",
        "pk": "pk_%(table_name)s",
    }
)
"""The SQLAlchemy `MetaData` of all tables. Migrations are generated from it.

Define a project's own tables on it. Its naming convention gives indexes and constraints the same
names on PostgreSQL and SQLite.

With `DATABASE_SCHEMA`, `new migration` only names a missing foreign key to an application's table.
Write it into the migration yourself, with that table's schema, as in `public.wallets.id`.

Example:
    ```python
    deposits = Table("deposits", metadata, Column("event_id", Uuid, primary_key=True))
    ```
"""
