"""A column that has its declared type, or a wider one of its family, slows no batch down."""

import pytest
import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import JSONB

from persistence.batches.proof.real_types import Difference, compare
from persistence.columns import Duration, ExactDecimal, FiniteFloat, Timestamp, ValueObject

NONE, LIMIT, FORM, KIND = Difference


@pytest.mark.parametrize(
    ("declared", "real", "difference"),
    [
        (sa.String(8), "character varying(8)", NONE),
        (sa.String(8, collation="C"), "text", NONE),
        (sa.CHAR(8), "character(8)", NONE),
        (sa.Integer(), "bigint", NONE),
        (sa.Float(), "double precision", NONE),
        (FiniteFloat(), "double precision", NONE),
        (ExactDecimal(10, 2), "numeric(10,2)", NONE),
        (sa.Numeric(10), "numeric(10,0)", NONE),
        (Timestamp(), "timestamp(6) with time zone", NONE),
        (Duration(), "interval", NONE),
        (ValueObject(list[str]), "text", NONE),
        (sa.ARRAY(sa.String), "text[]", NONE),
        (sa.Uuid(), "uuid", NONE),
        (sa.String(8), "character(8)", LIMIT),
        (sa.Text(), "character varying(8)", LIMIT),
        (sa.BigInteger(), "integer", LIMIT),
        (JSONB(), "json", LIMIT),
        (Timestamp(), "timestamp(0) with time zone", LIMIT),
        (ExactDecimal(10, 2), "numeric(12,2)", LIMIT),
        (ExactDecimal(10, 2), "numeric", FORM),
        (sa.DateTime(), "timestamp with time zone", KIND),
        (sa.Double(), "real", KIND),
    ],
)
def test_on_postgresql(declared, real, difference):
    assert compare(declared, real, "postgresql") is difference


@pytest.mark.parametrize(
    ("declared", "real", "difference"),
    [
        (sa.String(8), "char(4)", NONE),
        (sa.Boolean(), "INTEGER", NONE),
        (ExactDecimal(10, 2), "DECIMAL_INT(10,2)", NONE),
        (sa.String(), "STRING", FORM),
        (sa.Double(), "NUMERIC", FORM),
    ],
)
def test_on_sqlite(declared, real, difference):
    assert compare(declared, real, "sqlite") is difference
