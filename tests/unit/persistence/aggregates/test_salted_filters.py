"""No list is filtered by a column whose type adds a random part, in Python or in SQL."""

from dataclasses import dataclass
from uuid import uuid4

import pytest
import sqlalchemy as sa

from persistence.aggregates.listing import UnfitFilter, ViewPageReader
from persistence.aggregates.views import SQLViews
from persistence.mapping import Mapping


class SaltedInPython(sa.TypeDecorator):
    impl = sa.Text
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return f"{uuid4()}{value}"


class SaltedInSql(sa.TypeDecorator):
    """Works as `pgp_sym_encrypt` does in SQLAlchemy's manual."""

    impl = sa.Text
    cache_ok = True

    def bind_expression(self, value):
        return sa.cast(sa.func.random(), sa.Text).concat(sa.type_coerce(value, sa.Text))


class Searchable(SaltedInPython):
    cache_ok = True

    class comparator_factory(sa.Text.Comparator):  # noqa: N801, PLW1641 - as SQLAlchemy wants it
        def __eq__(self, other):
            return sa.func.substr(self.expr, 37, type_=sa.Text) == other

    def process_result_value(self, value, dialect):
        return value[36:]


class Reversed(sa.TypeDecorator):
    impl = sa.LargeBinary
    cache_ok = True

    def process_bind_param(self, value, dialect):
        return value.encode()[::-1]

    def process_result_value(self, value, dialect):
        return value[::-1].decode()


@pytest.mark.parametrize("column_type", [SaltedInPython, SaltedInSql, Reversed, Searchable])
def test_a_filter_finds_its_row_or_is_refused(database, column_type):
    @dataclass
    class PatientDTO:
        id: int
        mail: str = ""
        version: int = 0

    table = sa.Table("patients", sa.MetaData(), sa.Column("mail", column_type))
    table.append_column(sa.Column("id", sa.BigInteger, primary_key=True))
    table.append_column(sa.Column("version", sa.Integer))
    mapping = Mapping(PatientDTO, table)
    views = SQLViews(database, mapping.view(), mapping, "patient")
    pages = ViewPageReader(database, mapping, mapping.view())
    table.create(database.engine)
    try:
        database.write(table.insert().values(id=1, mail="ann", version=1))
        assert views.find(1)
        if column_type in (Reversed, Searchable):
            assert len(views.list(mail="ann")) == 1
        else:
            with pytest.raises(ValueError, match="mail cannot be a filter"):
                views.list(mail="ann")
        if column_type is Reversed:
            assert len(pages.read({"mail": ["ann"]}, None, 5)) == 1
        else:
            with pytest.raises(UnfitFilter, match="mail cannot be a filter"):
                pages.read({"mail": ["ann"]}, None, 5)
    finally:
        table.drop(database.engine)
