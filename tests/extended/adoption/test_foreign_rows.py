"""Whatever the commands of a batch do to a foreign row is stored, by one update."""

from dataclasses import make_dataclass, replace
from enum import Enum
from types import MappingProxyType
from uuid import UUID

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import relationship

from persistence import Mapping
from persistence.batches.batch import Batch

RAISE_VERSION = """
    CREATE OR REPLACE FUNCTION raise_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        NEW.version := OLD.version + 1;
        RETURN NEW;
    END $$;
    CREATE TRIGGER version BEFORE UPDATE ON {} FOR EACH ROW WHEN (NEW.version <= OLD.version)
    EXECUTE FUNCTION raise_version()
"""


class State(Enum):
    OPEN = "open"
    BLOCKED = "blocked"


class ReadOnlyJson(sa.TypeDecorator):
    impl = sa.JSON
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return dict(value)

    def process_result_value(self, value, dialect):
        return MappingProxyType(value)


@pytest.fixture
def create(postgresql):
    def create(column_type, field_type, value, *, name="purses", default="1"):
        """Create a table with one row. A default of the version has the ORM write it."""
        table = sa.Table(
            name,
            sa.MetaData(),
            sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
            sa.Column("version", sa.Integer, server_default=default),
            sa.Column("value", column_type),
        )
        fields = {"id": int, "version": int, "value": field_type}
        mapping = Mapping(make_dataclass("PurseDTO", fields.items()), table)
        mapping.apply()
        table.create(postgresql.engine)
        postgresql.write(table.insert().values(id=1, version=1, value=value))
        postgresql.write(sa.text(RAISE_VERSION.format(name)))
        return mapping

    return create


def run(database, *commands):
    """Run functions of a DTO and the session as a batch; return the last table's row."""
    with Batch(database, "tests") as batch:
        for mapping, handle in commands:
            aggregates = batch.segment.identity_map(mapping.dto, mapping.table.name)
            with batch.segment.command():
                dto = aggregates.get(1)
                aggregates.put(handle(dto, batch.session) or dto, [object()])
        batch.commit()
    return tuple(database.read(mapping.table.select())[0][1:])


def append(dto, session):
    dto.value.append("new")


def test_a_value_is_changed_back_after_a_flush(postgresql, create):
    def assign(dto, session):
        dto.value = ["new"]

    def flush_and_clear(dto, session):
        session.flush()
        dto.value.clear()

    purses = create(sa.ARRAY(sa.Text), list[str], [])
    assert run(postgresql, (purses, assign), (purses, flush_and_clear)) == (3, [])


def test_a_change_is_repeated_after_its_flush_was_rolled_back(postgresql, create):
    def try_twice(dto, session):
        with session.begin_nested() as savepoint:
            dto.value = ["new"]
            session.flush()
            savepoint.rollback()
        dto.value.append("new")

    purses = create(sa.ARRAY(sa.Text), list[str], [])
    assert run(postgresql, (purses, try_twice)) == (2, ["new"])


def test_a_value_is_changed_back_after_a_refresh(postgresql, create):
    def refresh_and_clear(dto, session):
        session.execute(purses.table.update().values(value=["new"]))
        session.refresh(dto)
        dto.value.clear()

    purses = create(sa.ARRAY(sa.Text), list[str], [])
    assert run(postgresql, (purses, refresh_and_clear)) == (3, [])


def test_the_write_of_another_type_does_not_update_a_row_twice(postgresql, create):
    first, second = (create(sa.ARRAY(sa.Text), list[str], [], name=name) for name in "ab")
    assert run(postgresql, (first, append), (second, append)) == (2, ["new"])


def test_a_copy_of_a_changed_dto_is_stored(postgresql, create):
    purses = create(sa.ARRAY(sa.Text), list[str], [])
    assert run(postgresql, (purses, append), (purses, lambda dto, _: replace(dto))) == (3, ["new"])


def test_a_value_need_not_be_copyable(postgresql, create):
    purses = create(ReadOnlyJson, object, {"a": 1})
    assert run(postgresql, (purses, lambda *_: None)) == (2, {"a": 1})


@pytest.mark.parametrize("default", [None, "1"], ids=["in bulk", "by the ORM"])
def test_the_next_command_gets_the_member_whose_text_was_assigned(postgresql, create, default):
    seen = []
    purses = create(sa.Text, State, "open", default=default)
    block = (purses, lambda dto, _: setattr(dto, "value", "blocked"))
    assert run(postgresql, block, (purses, lambda dto, _: seen.append(dto.value))) == (3, "blocked")
    assert seen == [State.BLOCKED]


def test_a_part_is_found_by_a_uuid_in_another_spelling(postgresql):
    tables = sa.MetaData()
    key, version = sa.Column("id", sa.Integer, primary_key=True), sa.Column("version", sa.Integer)
    purses = sa.Table("purses", tables, key, version)
    lines = sa.Table(
        "lines",
        tables,
        sa.Column("id", sa.Text, primary_key=True),
        sa.Column("purse", sa.ForeignKey("purses.id")),
        sa.Column("sum", sa.Integer),
    )
    line = make_dataclass("LineDTO", [("id", UUID), ("sum", int)])
    purse = make_dataclass("PurseDTO", [("id", int), ("version", int), ("lines", list)])
    mapping = Mapping(purse, purses, {"lines": relationship(line)}, (Mapping(line, lines),))
    mapping.apply()
    tables.create_all(postgresql.engine)
    postgresql.write(purses.insert().values(id=1, version=1))
    postgresql.write(lines.insert().values(id="AB" * 16, purse=1, sum=0))

    run(postgresql, (mapping, lambda dto, _: setattr(dto.lines[0], "sum", 5)))

    assert postgresql.read(lines.select()) == [("AB" * 16, 1, 5)]
