"""The identity map for DTOs that are plain columns of one table."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from contextvars import Context, copy_context
from datetime import datetime
from decimal import Decimal
from functools import cache
from itertools import groupby
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import InstanceState, Mapper
from sqlalchemy.sql import visitors

from domain.aggregate_root import D
from domain.ids import AggregateId
from persistence.aggregates.converted_fields import as_declared, convert_fields, converted_fields
from persistence.aggregates.foreign_rows import is_same_value
from persistence.aggregates.id_columns import id_sort_key, in_id_order
from persistence.aggregates.identity_map import (
    IdentityMap,
    TrackedAggregate,
    aggregate_id_column,
)
from persistence.aggregates.row_changes import RowChange, attribute_names, set_by_sqlalchemy
from persistence.aggregates.stored_forms import fields_in_zone_of_session, stored_forms
from persistence.aggregates.unknown_parts import (
    OriginalJsonByField,
    merge_fields_with_stored_json,
    original_json_by_field,
    value_object_fields,
)
from persistence.columns import ExactDecimal
from persistence.columns.copies import IMMUTABLE_TYPES, copy_value_object, unshared
from persistence.columns.value_objects import recording_original_json_on_load
from persistence.engine import bulk, casts
from persistence.engine.errors import SavepointsRequired
from persistence.engine.queries import ColumnInListCondition, ConditionClass, condition_for
from persistence.engine.statements import Operation, is_expression
from persistence.engine.value_checks import check_rows_before_storing

# Each set of columns needs its own statement, and a bulk one takes long to build.
_MAX_BULK_UPDATES = 16


class _Fields:
    """The mapped fields of a DTO class, grouped by how they are copied, compared and stored."""

    def __init__(self, dto_class: Any, dialect_name: str, is_foreign: bool) -> None:
        mapper: Mapper[Any] = sa.inspect(dto_class)
        columns = {attribute.key: attribute.columns[0] for attribute in mapper.column_attrs}
        self.table: sa.Table = mapper.local_table  # type: ignore[assignment]  # no join is mapped
        # The DTOs belong to no ORM session, so nothing flushes them implicitly.
        self.new_instance = mapper.class_manager.new_instance
        self.column_keys = {name: column.key for name, column in columns.items()}
        self.by_column = attribute_names(mapper)[self.table]
        self.decimals = {
            name: column.type
            for name, column in columns.items()
            if isinstance(column.type, ExactDecimal)
        }
        self.converted = converted_fields(mapper)
        # A table with defaults gets the same writes as from the ORM.
        self.has_defaults = not is_mapped_to_plain_columns_only(dto_class)
        self.required = [name for name, column in columns.items() if not column.nullable]
        unmapped = [each for each in self.table.c if each.key not in self.column_keys.values()]
        self.set_on_update = set_by_sqlalchemy(mapper, self.table)
        self.is_filled = any(each.default or each.onupdate for each in unmapped)
        self.calls_on_insert = any(_is_function(each.default) for each in unmapped)
        self.updates_singly = any(_needs_own_update(each.onupdate) for each in unmapped)
        # These are written only if they have changed. A converted text may not come back the same.
        compared = columns if is_foreign else self.converted
        self.compared = compared.keys() - ({"id"} if self.has_defaults else {"id", "version"})
        self.stored_forms = stored_forms(dto_class, dialect_name)
        self.zoned = fields_in_zone_of_session(dto_class, dialect_name)
        self.opaque = columns.keys() - {"id", "version", *self.stored_forms}
        self.mutable = self.opaque.union(value_object_fields(mapper))


class ColumnsMap(IdentityMap[D]):
    """The fast identity map for DTOs that are plain columns of one table.

    It bypasses the ORM's session, undoes a command from copies of the values, and writes in bulk.
    """

    def __post_init__(self) -> None:
        super().__post_init__()
        dialect_name = self._transaction.database.engine.name
        self._fields = _fields_of(self.dto_class, dialect_name, self._is_foreign)
        self._table = self._fields.table
        self._column_keys = self._fields.column_keys
        self._originals: dict[AggregateId, OriginalJsonByField] = {}
        self._oversized_by_id: dict[AggregateId, dict[str, Decimal]] = {}
        self._loaded_values: dict[AggregateId, dict[str, Any]] = {}
        self._variables_at_creation: dict[AggregateId, Context] = {}  # which defaults may read

    def keep_command(self) -> None:
        for entry in self.touched:
            if entry.dto is None:
                continue
            if entry.is_saved:
                self._unshare_values(entry.dto)
                entry.is_kept = True
                if self._fields.calls_on_insert and entry.is_new_in_command:
                    self._variables_at_creation[entry.key] = copy_context()
            elif vars(entry.dto)["id"] == entry.key:
                self._set_values(entry.dto, entry.old_values)
            else:  # The object may have been saved as another aggregate.
                entry.dto = self._with_values(entry.dto, entry.old_values)

    def has_value_for_orm(self) -> bool:
        """Tell whether the command has saved SQL, or has left a mapped column to its default."""
        fields = self._fields
        for entry in self.touched if fields.has_defaults else ():
            if not entry.is_saved:
                continue
            values = vars(entry.latest_dto)
            if not values.keys() >= fields.column_keys.keys():
                return True
            if entry.is_new_in_command and any(values[name] is None for name in fields.required):
                return True
            old = entry.old_values
            for name in fields.column_keys:
                if values[name] is not old.get(name) and is_expression(values[name]):
                    return True
        return False

    def changes(self, entry: TrackedAggregate[D]) -> list[RowChange]:
        old = entry.old_values
        new = vars(entry.latest_dto)
        if entry.removed is None and old:
            named = self._fields.set_on_update if self._is_foreign else None
            return [
                RowChange(self._table, Operation.UPDATE, self._fields.by_column, old, new, named)
            ]
        if entry.removed is None:
            operations = [Operation.INSERT]
            if entry.stored is not None and entry.is_changed:  # It is saved after an early write.
                operations.append(Operation.UPDATE)
        else:
            operations = [Operation.DELETE]
            if entry.dto is not None or not old:  # The command has also created it.
                operations += [Operation.INSERT, Operation.UPDATE]
        return [
            RowChange(self._table, each, self._fields.by_column, old, new) for each in operations
        ]

    def needs_load(self, entry: TrackedAggregate[D]) -> bool:
        if entry.dto is None or entry.removed is not None:
            return entry.is_saved
        if entry.is_saved and self._fields.set_on_update:  # Each command needs its own update.
            return True
        old = entry.old_values
        new = vars(entry.dto)
        for name in self._fields.opaque:
            if not old or not _is_identical(old[name], new.get(name)):
                return True
        if not entry.is_saved:
            return False
        for name in self._fields.zoned:
            if _is_naive(new.get(name)):
                return True
        is_written_early = not entry.is_changed or (entry.stored is not None and not old)
        has_no_event = new["version"] == old.get("version", 0)
        return is_written_early or has_no_event or self._has_data_of_other_release(entry.key)

    def _has_data_of_other_release(self, aggregate_id: AggregateId) -> bool:
        if not (self._originals or self._oversized_by_id):
            return False
        return bool(self._originals.get(aggregate_id) or self._oversized_by_id.get(aggregate_id))

    def _lock_and_load_aggregates(
        self, ids: Iterable[AggregateId], *, wait: bool
    ) -> dict[AggregateId, D]:
        ids = list(ids)
        condition = condition_for(ids)
        query = build_aggregate_locking_select(self.dto_class, wait=wait, condition=condition)
        dtos: dict[AggregateId, D] = {}
        with recording_original_json_on_load() as recorded:
            rows = self._transaction.execute(query, {"ids": ids}).all()
        for row in rows:
            dto = self._fields.new_instance()  # without calling `__init__`, as the ORM does
            vars(dto).update(zip(self._column_keys, row, strict=True))
            dtos[dto.id] = dto
            if recorded or self._originals:
                self._originals[dto.id] = original_json_by_field(dto, recorded)
            if self._fields.decimals:
                self._oversized_by_id[dto.id] = self._decimals_exceeding_column_type(dto)
            if self._fields.compared:
                self._loaded_values[dto.id] = self._copy_values(dto)
        return dtos

    def _decimals_exceeding_column_type(self, dto: D) -> dict[str, Decimal]:
        """Return the loaded decimals that exceed their column type, by field.

        A release that allows more digits may have stored them.
        """
        oversized = {}
        for name, decimal_type in self._fields.decimals.items():
            number = vars(dto)[name]
            try:
                if number is not None:
                    decimal_type.fitting(number)
            except ValueError:
                oversized[name] = number
        return oversized

    def _field_values(self, dto: Any) -> tuple[Any, ...]:
        attributes = vars(dto)  # faster than the ORM's descriptors
        return tuple([attributes.get(name) for name in self._column_keys])

    def _copy_values(self, dto: Any) -> dict[str, Any]:
        copies = dict(vars(dto))
        for name in self._fields.mutable:
            copies[name] = copy_value_object(copies.get(name))
        return copies

    def _unshare_values(self, dto: D) -> None:
        attributes = vars(dto)
        for name in self._fields.mutable:
            attributes[name] = unshared(attributes.get(name))
        # A loaded DTO has only its fields and the ORM's state, and no `cached_property`.
        if len(attributes) > len(self._column_keys) + 1:
            for name in attributes.keys() - self._column_keys.keys():
                if not isinstance(attributes[name], InstanceState):
                    del attributes[name]

    def _hand_out(self, entry: TrackedAggregate[D]) -> dict[str, Any]:
        if not entry.is_kept:
            return self._copy_values(entry.dto)
        attributes = vars(entry.dto)
        kept = attributes.copy()
        attributes.update(self._as_loaded(kept))
        return kept

    def _as_loaded(self, values: dict[str, Any]) -> dict[str, Any]:
        """Return new values, as a write and a load of these would give them."""
        loaded = {}
        try:
            for name, conversions in self._fields.stored_forms.items():
                value = values.get(name)
                for convert in () if value is None else conversions:
                    value = convert(value)
                loaded[name] = value
        except (Exception, SystemExit) as error:  # A value object's class can raise anything.
            raise SavepointsRequired("An earlier command's value may be refused.") from error
        for name in self._fields.opaque:
            loaded[name] = unshared(values[name])
        return loaded

    def _set_values(self, dto: D, values: dict[str, Any]) -> None:
        attributes = vars(dto)
        attributes.clear()
        attributes.update(values)

    def _with_values(self, dto: D, values: dict[str, Any]) -> D:
        copy: D = self._fields.new_instance()
        vars(copy).update({name: values.get(name) for name in self._column_keys})
        return copy

    def _convert_fields(self, dto: D) -> None:
        if self._fields.converted:
            convert_fields(vars(dto), self._fields.converted)

    def _set_version(self, dto: D, version: int) -> None:
        vars(dto)["version"] = version  # skips the ORM's change tracking

    def write_command_lightly(self) -> None:
        self.write_new(of_command=True)

    def take_small_write(self) -> bulk.TableRows | None:
        is_small = len(self._tracked) < bulk.MIN_ROWS_FOR_COPY and not self._fields.is_filled
        if not (is_small and self._transaction.database.can_combine_writes(self._table)):
            return None
        changed = [entry for entry in self._tracked.values() if entry.is_changed]
        if not changed or any(entry.dto is None for entry in changed):
            return None
        changed.sort(key=lambda entry: id_sort_key(entry.key))
        new_count = sum(entry.stored is None for entry in changed)
        key: tuple[str, ...]
        if new_count == 0 and not any(entry.is_recreated for entry in changed):
            updates = self._updates_by_columns(changed)
            if len(updates) != 1:
                return None
            (values,) = updates
            key = (self._column_keys["id"],)
        elif new_count == len(changed) and self._removed_versions is None:
            values = [self._column_values(entry.dto) for entry in changed]
            key = ()
        else:
            return None
        checked = check_rows_before_storing(
            self._table, values, self._transaction.database.engine.name
        )
        if casts.needs_casts(self._table, checked):
            return None
        self._mark_written(changed)
        return bulk.TableRows(self._table, checked, key)

    def _insert_early(self, entries: Sequence[TrackedAggregate[D]]) -> None:
        """Keep the running command's context variables from the defaults of earlier ones."""
        if not self._variables_at_creation:
            self._write_tracked_aggregates(entries)
            return
        current = copy_context()

        def variables_of(entry: TrackedAggregate[D]) -> Context:
            return self._variables_at_creation.get(entry.key, current)

        for variables, group in groupby(entries, variables_of):
            variables.run(self._write_tracked_aggregates, list(group))

    def _write_changed_aggregates(self, changed: Sequence[TrackedAggregate[D]]) -> None:
        if new := [
            self._column_values(entry.latest_dto) for entry in changed if entry.stored is None
        ]:
            bulk.insert_rows(self._transaction, self._table, new)
        updates = self._updates_by_columns(changed)
        is_bulk = len(updates) <= _MAX_BULK_UPDATES and not self._fields.updates_singly
        update = bulk.update_rows if is_bulk else bulk.update_rows_singly
        for entries in updates:
            update(self._transaction, self._table, [self._column_keys["id"]], entries)
        if removed := [entry.key for entry in changed if entry.dto is None]:
            result = self._transaction.execute(
                _build_delete_by_ids_statement(self.dto_class), {"ids": removed}
            )
            bulk.check_affected_row_count(self._table, len(removed), result.rowcount)

    def _updates_by_columns(
        self, changed: Sequence[TrackedAggregate[D]]
    ) -> list[list[bulk.RowValues]]:
        """Return the values of the rows to update, in groups that have the same columns."""
        updates: dict[tuple[str, ...], list[bulk.RowValues]] = defaultdict(list)
        for entry in changed:
            if entry.dto is not None and entry.stored is not None:
                values = self._values_to_update(entry)
                for key in self._unchanged_columns(entry) if self._loaded_values else ():
                    values.pop(key, None)
                if len(values) > 1:  # It has more than the id.
                    updates[tuple(values)].append(values)
        return list(updates.values())

    def _column_values(self, dto: D | None) -> dict[str, Any]:
        values = dict(zip(self._column_keys.values(), self._field_values(dto), strict=True))
        for name, conversion in self._fields.converted.items():
            key = self._column_keys[name]
            values[key] = conversion.to_stored(values[key])
        return values

    def _unchanged_columns(self, entry: TrackedAggregate[D]) -> list[str]:
        """Return the columns that the update leaves out."""
        loaded = self._loaded_values.get(entry.key)
        if loaded is None:
            return []
        attributes = vars(entry.dto)
        is_same = _is_same_for_orm if self._fields.has_defaults else is_same_value
        return [
            self._column_keys[name]
            for name in self._fields.compared
            if is_same(loaded[name], attributes.get(name))
        ]

    def _mark_written(self, entries: Iterable[TrackedAggregate[D]]) -> None:
        for entry in entries if self._fields.compared else ():
            if self._fields.has_defaults and entry.stored is None and entry.dto is not None:
                self._loaded_values[entry.key] = self._copy_values(entry.dto)
            else:
                self._loaded_values.pop(entry.key, None)
        super()._mark_written(entries)

    def _values_to_update(self, entry: TrackedAggregate[D]) -> dict[str, Any]:
        """Return an aggregate's UPDATE values, keeping stored data that its DTO cannot hold."""
        values = self._column_values(entry.dto)
        is_recreated = entry.removed is not None
        if is_recreated or not (self._originals or self._oversized_by_id):
            return values
        originals = self._originals.get(entry.key, {})
        merged = merge_fields_with_stored_json(entry.dto, originals, self._is_schema_newer)
        for name, value in merged.items():
            values[self._column_keys[name]] = value
        for name, number in self._oversized_by_id.get(entry.key, {}).items():
            if values[self._column_keys[name]] == number:
                del values[self._column_keys[name]]  # The column's type would refuse to write it.
        return values


def _is_function(default: Any) -> bool:
    return default is not None and default.is_callable


def _needs_own_update(onupdate: Any) -> bool:
    """Tell whether a bulk update would call a function only once, or might mistake a column."""
    if onupdate is None or not onupdate.is_clause_element:
        return _is_function(onupdate)
    parts = visitors.iterate(onupdate.arg)
    return any(isinstance(part, sa.ColumnClause | sa.TextClause) for part in parts)


def _is_same_for_orm(old: Any, new: Any) -> bool:
    """Tell whether the ORM leaves a column out, as it does if `Decimal(5)` is replaced by 5."""
    if old is new:
        return True
    if isinstance(old, IMMUTABLE_TYPES) and isinstance(new, IMMUTABLE_TYPES):
        return old == new
    return is_same_value(old, new)


def _is_naive(value: object) -> bool:
    return isinstance(value, datetime) and value.utcoffset() is None


def _is_identical(old: Any, new: Any) -> bool:
    """Compare two values, also by the places of their decimals and the zones of their times."""
    if old is new:
        return True
    # An object without equality is not copied for the next command, so that needs a load.
    return is_same_value(old, new) and old == new and repr(old) == repr(new)


@cache
def is_mapped_to_plain_columns_only(dto_class: type[Any]) -> bool:
    """Tell whether the class is mapped to plain columns of one table, and to nothing else."""
    mapper: Mapper[Any] = sa.inspect(dto_class)
    if not has_only_columns(mapper):
        return False
    # The ORM also fills the columns that are not mapped, if SQLAlchemy computes their values.
    if any(each.default or each.onupdate for each in mapper.local_table.columns):
        return False
    return all(is_plain_column(each.columns[0]) for each in mapper.column_attrs)


def has_only_columns(mapper: Mapper[Any]) -> bool:
    """Tell whether a class is mapped to one table, with one column for each attribute."""
    if not isinstance(mapper.local_table, sa.Table):
        return False
    has_subclasses = list(mapper.self_and_descendants) != [mapper]
    orm_features = (mapper.inherits, mapper.polymorphic_on, mapper.version_id_col)
    if has_subclasses or any(feature is not None for feature in orm_features):
        return False
    columns = [column for attribute in mapper.column_attrs for column in attribute.columns]
    has_one_column_per_attribute = len(mapper.attrs) == len(mapper.column_attrs) == len(columns)
    has_deferred_columns = any(attribute.deferred for attribute in mapper.column_attrs)
    return has_one_column_per_attribute and not has_deferred_columns


def is_plain_column(column: sa.ColumnElement[Any]) -> bool:
    """Tell whether this is a table's column that gets its values only from the DTO."""
    if not isinstance(column, sa.Column):
        return False
    generators = (column.default, column.server_default, column.onupdate, column.server_onupdate)
    return all(generator is None for generator in generators)


@cache
def _fields_of(dto_class: type[Any], dialect_name: str, is_foreign: bool) -> _Fields:
    # Cached, because each segment has new identity maps.
    return _Fields(dto_class, dialect_name, is_foreign)


@cache
def build_aggregate_locking_select(
    dto_class: type[Any],
    *,
    wait: bool,
    keys_only: bool = False,
    condition: ConditionClass = ColumnInListCondition,
) -> sa.Select[Any]:
    """Build the query that locks aggregates by id. It does not block foreign keys to them."""
    key = aggregate_id_column(dto_class)
    attributes = sa.inspect(dto_class).column_attrs
    columns = [as_declared(dto_class, each.key, each.columns[0]) for each in attributes]
    return (
        sa.select(*([key] if keys_only else columns))
        .where(condition(key))
        .order_by(in_id_order(key))
        .with_for_update(key_share=True, skip_locked=not wait)
        .execution_options(of_unit_of_work=True)
    )


@cache
def _build_delete_by_ids_statement(dto_class: type[Any]) -> sa.Delete:
    key = aggregate_id_column(dto_class)
    return sa.delete(key.table).where(ColumnInListCondition(key))
