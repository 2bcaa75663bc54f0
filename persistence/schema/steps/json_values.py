"""The migration steps that check and rewrite the JSON of stored value objects."""

import json
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import sqlalchemy as sa
from alembic import op

from persistence.columns import ValueObject, metadata
from persistence.columns.json_forms import EACH_ITEM, encode_compact_json
from persistence.schema.steps.rows import (
    MigrationStopped,
    check_deferred_constraints,
    lock_table_against_writes,
    read_column_values,
    recompute_column_values,
)


def rewrite_json(table: str, column: str, change: Callable[[Any], Any]) -> None:
    """Rewrite the value objects in a column, for example to change the type of a part.

    Rows are read in pages. NULL stays NULL, and the versions of the aggregates do not change.
    Writers of the table wait while the step runs.

    `new migration` never writes this step for a part that has another type, because `stored_parts`
    records only the names of the parts.

    Args:
        table: The name of the table.
        column: The name of a column that stores a value object or a collection.
        change: Takes the parsed JSON of one row, and returns the JSON value to store. A tuple is a
            list in it. Decimals, dates, durations, UUIDs and enum members are strings.

    Raises:
        MigrationStopped: `change` has raised, or has returned None or something that is not JSON.

    Example:
        ```python
        def rename_zip(address):
            address["postcode"] = address.pop("zip")
            return address

        steps.rewrite_json("customers", "address", rename_zip)
        ```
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
    check_deferred_constraints(table)


def rename_part(table: str, column: str, old: str, new: str) -> None:
    """Rename a part in each stored value that has it, or move it into or out of a nested object.

    The part may itself be a nested object. To move a part to another collection or column, use
    `rewrite_json` or SQL.

    Stop the older release first. It would load a default instead of the renamed part, and go on
    storing the old name.

    Args:
        table: The name of the table.
        column: The name of a column that stores a value object or a collection.
        old: The path of the part, such as `address.zip`. `*` is each item of a collection.
        new: Its new path, within the same collection.

    Raises:
        MigrationStopped: The paths lie in different collections, or a row has no room for the part:
            it has another value at the new path, or None instead of the object to move it into.

    Example:
        ```python
        steps.rename_part("orders", "lines", "*.amount", "*.quantity")
        ```
    """
    if not can_rename_part(old, new):
        raise MigrationStopped(
            f"{old} and {new} of {table}.{column} are not in the same collection. Move the part"
            " with `steps.rewrite_json`"
        )
    collection, old_path = _split_after_collections(old)
    _, new_path = _split_after_collections(new)

    def rename(value: Any) -> Any:
        for item in _values_at(value, collection):
            for owner in _owners_of(item, old_path):
                _put_part(item, new_path, owner.pop(old_path[-1]))
        return value

    rewrite_json(table, column, rename)


def remove_part(table: str, column: str, part: str) -> None:
    """Delete a part from each stored value that has it.

    Args:
        table: The name of the table.
        column: The name of a column that stores a value object or a collection.
        part: The path of the part, such as `address.zip`. `*` is each item of a collection.
    """
    path = part.split(".")

    def remove(value: Any) -> Any:
        for owner in _owners_of(value, path):
            del owner[path[-1]]
        return value

    rewrite_json(table, column, remove)


def stop_until_chosen(table: str, column: str, part: str) -> None:
    """Stop the migration, until a person replaces this step by a part's rename or removal.

    `new migration` writes this step for each part that vanishes while another part or a column
    appears in the same table, because it cannot tell a rename from a removal. `rename_part` keeps
    the values, and `remove_part` deletes them. A removal in one migration and a new part in the
    next do not get this step.

    Args:
        table: The name of the table.
        column: The name of the column.
        part: The path of the part that has vanished from its class.

    Raises:
        MigrationStopped: Always, even if the table is empty.
    """
    raise MigrationStopped(
        f"The part {part} of {table}.{column} has vanished, while another has appeared. Replace"
        " this step by `steps.rename_part` if it was renamed, or by `steps.remove_part` if it was"
        " removed, as the comment in this migration shows. Stop the older release first"
    )


def stop_if_part(table: str, column: str, part: str) -> None:
    """Stop the migration if a stored value has a part that may have been renamed.

    `new migration` writes this step instead of `stop_until_chosen` if the column or its table may
    have been renamed too. Keep it when you replace the steps for the old and the new column by a
    rename. If it stops, replace it by `rename_part` or `remove_part`, after that rename.

    Args:
        table: The name of the table.
        column: The name of the column. If there is no such column, the step does nothing.
        part: The path of the part that has vanished from its class.

    Raises:
        MigrationStopped: A row has the part.
    """
    lock_table_against_writes(table)
    if all(one["name"] != column for one in sa.inspect(op.get_bind()).get_columns(table)):
        return
    for text in read_column_values(table, sa.column(column, sa.Text())):
        if _owners_of(json.loads(text), part.split(".")):
            stop_until_chosen(table, column, part)


def can_rename_part(old: str, new: str) -> bool:
    """Tell whether two paths lie in the same collection, so that each item keeps its own value."""
    return _split_after_collections(old)[0] == _split_after_collections(new)[0]


def _split_after_collections(part: str) -> tuple[list[str], list[str]]:
    """Split `a.*.b.c` into the path of the innermost items, `a.*`, and the path within each."""
    path = part.split(".")
    end = max((index + 1 for index, name in enumerate(path) if name == EACH_ITEM), default=0)
    return path[:end], path[end:]


def _values_at(value: Any, path: Sequence[str]) -> Iterator[Any]:
    if not path:
        yield value
    elif path[0] == EACH_ITEM and isinstance(value, list | dict):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _values_at(item, path[1:])
    elif isinstance(value, dict) and path[0] in value:
        yield from _values_at(value[path[0]], path[1:])


def _owners_of(value: Any, path: Sequence[str]) -> list[dict[str, Any]]:
    """Return the JSON objects within a value that have the part at this path."""
    owners = _values_at(value, path[:-1])
    return [owner for owner in owners if isinstance(owner, dict) and path[-1] in owner]


def _put_part(item: dict[str, Any], path: Sequence[str], value: Any) -> None:
    owner = item
    for name in path[:-1]:
        owner = owner.setdefault(name, {})
        if not isinstance(owner, dict):
            raise TypeError(f"{name} is no object, so it cannot take {path[-1]}")
    if owner.setdefault(path[-1], value) != value:
        raise ValueError(f"{'.'.join(path)} has another value already")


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
