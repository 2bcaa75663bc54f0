"""The migration step that rewrites the JSON of stored value objects."""

import json
from collections.abc import Callable
from typing import Any

import sqlalchemy as sa
from alembic import op

from persistence.columns import ValueObject, metadata
from persistence.columns.json_forms import encode_compact_json
from persistence.schema.steps.rows import recompute_column_values


def rewrite_json(table: str, column: str, change: Callable[[Any], Any]) -> None:
    """Rewrite the value objects in a column, for example to rename or remove a part.

    Rows are read in pages. NULL stays NULL, and the versions of the aggregates do not change.

    Args:
        table: The name of the table.
        column: The name of a column that stores a value object or a collection.
        change: Takes the parsed JSON of one row, and returns the JSON value to store. Decimals,
            dates, UUIDs and enum members are strings in it.

    Raises:
        MigrationStopped: `change` has raised, or has returned None or something that is not JSON.

    Example:
        def rename_zip(address):
            address["postcode"] = address.pop("zip")
            return address

        steps.rewrite_json("customers", "address", rename_zip)
    """
    present = metadata.tables[table].c.get(column) if table in metadata.tables else None

    def rewrite(text: str) -> str:
        changed = change(json.loads(text))
        if changed is None:
            raise ValueError("the function must return the value to store, but returned None")
        if present is not None and isinstance(present.type, ValueObject):
            return _json_text_in_class_field_order(encode_compact_json(changed), present.type)
        return encode_compact_json(changed)

    source = sa.column(column, sa.Text())
    recompute_column_values(table, source, column, sa.Text(), rewrite, source.is_not(None))


def _json_text_in_class_field_order(text: str, column_type: ValueObject[Any]) -> str:
    """Reorder the keys of stored JSON as its value object class writes them, if the data is equal.

    SQL compares value objects as text, and a renamed part has moved to the end of its object.
    """
    dialect = op.get_bind().dialect
    try:
        loaded = column_type.process_result_value(text, dialect)
        written = column_type.process_bind_param(loaded, dialect) or text
    except Exception:  # The class may be that of a later migration. `verify` reports the rest.
        return text
    return written if json.loads(written) == json.loads(text) else text
