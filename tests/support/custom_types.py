"""Column types as teams write them."""

import json
from datetime import datetime, time, timedelta, timezone
from decimal import Decimal
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql

PRAGUE_SUMMER = timezone(timedelta(hours=2))


class Guid(sa.TypeDecorator):
    """PostgreSQL's own type, and 32 digits elsewhere."""

    impl = sa.CHAR
    cache_ok = True

    def load_dialect_impl(self, dialect):
        is_postgresql = dialect.name == "postgresql"
        return dialect.type_descriptor(postgresql.UUID() if is_postgresql else sa.CHAR(32))

    def process_bind_param(self, value, dialect):
        return value if value is None or dialect.name == "postgresql" else value.hex

    def process_result_value(self, value, dialect):
        return UUID(value) if isinstance(value, str) else value


class UuidText(sa.TypeDecorator):
    impl = sa.String(36)
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value and str(value)

    def process_result_value(self, value, dialect):
        return value and UUID(value)


class LittleEndianUuid(sa.TypeDecorator):
    """Its stored values have another order than the UUIDs."""

    impl = sa.LargeBinary
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value and value.bytes_le

    def process_result_value(self, value, dialect):
        return value and UUID(bytes_le=value)


class JsonText(sa.TypeDecorator):
    impl = sa.VARCHAR
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return None if value is None else json.dumps(value)

    def process_result_value(self, value, dialect):
        return None if value is None else json.loads(value)


class JsonByDialect(sa.TypeDecorator):
    impl = sa.Text
    cache_ok = True

    def load_dialect_impl(self, dialect):
        is_postgresql = dialect.name == "postgresql"
        return dialect.type_descriptor(postgresql.JSONB() if is_postgresql else sa.JSON())


class Cents(sa.TypeDecorator):
    """Gives an integer column a `Decimal` such as 1250.00."""

    impl = sa.BigInteger
    cache_ok = True

    def process_bind_param(self, value, dialect):
        if value is None:
            return None
        return value * 100 if dialect.name == "postgresql" else int(value * 100)

    def process_result_value(self, value, dialect):
        return None if value is None else Decimal(value) / 100


class LocalTime(sa.TypeDecorator):
    """Stores the local time in a column without a zone, and adds the offset when it loads."""

    impl = sa.DateTime
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value and value.astimezone(PRAGUE_SUMMER).replace(tzinfo=None)

    def process_result_value(self, value, dialect):
        return value and value.replace(tzinfo=PRAGUE_SUMMER)


class LocalDay(sa.TypeDecorator):
    """Gives a date column the midnight of a zone."""

    impl = sa.Date
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value and value.replace(tzinfo=None)

    def process_result_value(self, value, dialect):
        return value and datetime.combine(value, time(), PRAGUE_SUMMER)


class CastUuid(sa.TypeDecorator):
    impl = sa.Uuid
    cache_ok = True

    def bind_expression(self, value):
        return sa.cast(value, sa.Uuid)


class Underscored(sa.TypeDecorator):
    """Converts its values in SQL."""

    impl = sa.Text
    cache_ok = True

    def bind_expression(self, value):
        return sa.func.replace(value, " ", "_")

    def column_expression(self, column):
        return sa.func.replace(column, "_", " ")


class Code(sa.types.UserDefinedType):
    cache_ok = True

    def get_col_spec(self):
        return "VARCHAR(8)"


class Flag(sa.TypeDecorator):
    """Passes a `bool` on to an integer column."""

    impl = sa.Integer
    cache_ok = True

    def process_result_value(self, value, dialect):
        return None if value is None else bool(value)
