"""Column types of the component's own tables."""

from typing import Any

import orjson
import sqlalchemy as sa

# SQLite numbers rows itself only where the key is exactly INTEGER.
SerialKey = sa.BigInteger().with_variant(sa.Integer, "sqlite")
"""The column type for a 64-bit primary key that the database numbers automatically.

Example:
    ```python
    Column("id", SerialKey, primary_key=True)
    ```
"""


class OrjsonColumnType(sa.TypeDecorator[Any]):
    """A JSON column that is encoded with orjson, for the component's own strings and integers."""

    impl = sa.JSON(none_as_null=True)
    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        if dialect.name != "postgresql":
            return super().bind_processor(dialect)
        return lambda value: None if value is None else orjson.dumps(value).decode()
