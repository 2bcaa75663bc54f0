"""Column types of the component's own tables."""

from typing import Any

import orjson
import sqlalchemy as sa

# SQLite numbers rows itself only where the key is exactly INTEGER.
SerialKey = sa.BigInteger().with_variant(sa.Integer, "sqlite")


class OwnJSON(sa.TypeDecorator[Any]):
    """JSON of text and integers alone, as the component itself makes it: there orjson is exact."""

    impl = sa.JSON(none_as_null=True)
    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        if dialect.name != "postgresql":
            return super().bind_processor(dialect)
        return lambda value: None if value is None else orjson.dumps(value).decode()
