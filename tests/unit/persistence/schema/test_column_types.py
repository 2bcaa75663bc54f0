"""Floats are no decimals, although SQLAlchemy 2.0 derives their types from `Numeric`."""

import pytest
import sqlalchemy as sa

from persistence.engine.row_encoding import POSTGRESQL_DIALECT, is_float_type
from persistence.schema.column_types import number_format


@pytest.mark.parametrize("declared", [sa.Float(), sa.Float(24), sa.Double(53), sa.REAL()])
def test_a_float_has_no_decimal_places(declared):
    for column_type in (declared, declared.dialect_impl(POSTGRESQL_DIALECT)):
        assert is_float_type(column_type)
        assert number_format(column_type) is None


def test_a_numeric_is_no_float():
    column_type = sa.Numeric(14, 2).dialect_impl(POSTGRESQL_DIALECT)
    assert not is_float_type(column_type)
    assert number_format(column_type).places == 2
