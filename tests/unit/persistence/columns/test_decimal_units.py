"""SQL with an `ExactDecimal` gives the right value on SQLite, or is refused."""

from decimal import Decimal

import pytest
import sqlalchemy as sa
from sqlalchemy import case, cast, func, select, type_coerce
from sqlalchemy.orm import Session, registry

from persistence.columns import ExactDecimal
from persistence.engine.database import Transaction

metadata = sa.MetaData()
goods = sa.Table(
    "goods",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("price", ExactDecimal(18, 2)),
    sa.Column("discount", ExactDecimal(18, 2)),
    sa.Column("rate", ExactDecimal(18, 4)),
)
figures = sa.Table("figures", metadata, sa.Column("value", sa.Float))
id_, price, discount, rate = goods.c
average = select(func.avg(goods.alias().c.price)).scalar_subquery()
only_sqlite = pytest.mark.parametrize("database", ["sqlite"], indirect=True)


@pytest.fixture
def connection(database):
    with Transaction(database) as transaction:
        metadata.create_all(transaction.connection)
        transaction.execute(goods.insert().values(id=3, price=Decimal("2.50")))
        yield transaction.connection


def refused():
    return pytest.raises(TypeError, match="would be wrong on SQLite")


@pytest.mark.parametrize(
    ("query", "value"),
    [
        (select(func.avg(price)), 2.5),
        (select(func.ABS(-price).label("size")), 2.5),
        (select(func.round(price)), 3),
        (select(func.ceil(price, type_=price.type)), 3),
        (select(func.nullif(price, 0)), 2.5),
        (select(func.coalesce(func.avg(price), 0)), 2.5),
        (select(func.coalesce(rate, price)), 2.5),
        (select(func.coalesce(discount, id_)), 3),
        (select(func.sum(func.abs(price))), 2.5),
        (select(func.avg(price).filter(id_ > 0).over()), 2.5),
        (select(case((id_ > 0, func.abs(price)), else_=0)), 2.5),
        (select(func.abs(price) * 2), 5),
        (select(func.abs(price) // Decimal(2)), 1),
        (select(cast(price, sa.Float)), 2.5),
        (select(cast(price, sa.Float) * 2), 5),
        (select(id_).where(cast(price, sa.Float) < sa.text("3")), 3),
        (select(id_).where(cast(price, sa.Float) < func.abs(id_)), 3),
        (select(id_).order_by(cast(price, sa.Integer)), 3),
        (select(id_).order_by(cast(price, sa.Float) - id_), 3),
        (select(id_).order_by(cast(price, sa.Float).op("-")(id_)), 3),
        (select(id_).where(sa.tuple_(cast(price, sa.Float), id_) < (3, 0)), 3),
        (
            figures.insert()
            .from_select(["value"], select(cast(price, sa.Float) * 2))
            .returning(figures),
            5,
        ),
        (select(func.coalesce(discount, sa.literal_column("3", sa.Integer))), 3),
        (select(cast(price, rate.type)), 2.5),
        (select(cast(id_, price.type)), 3),
        (select(average), 2.5),
        (select(select(func.abs(price).label("size")).cte()), 2.5),
        (select(func.abs(price)).union(select(func.abs(price))), 2.5),
        (select(id_).where(func.round(price) == 3), 3),
        (select(id_).where(func.abs(price) < id_), 3),
        (goods.delete().returning(func.abs(price)), 2.5),
        (goods.update().values(price=func.round(price)).returning(price), 3),
        (goods.insert().values(id=4, price=average).returning(price), 2.5),
        (figures.insert().from_select(["value"], select(func.abs(price))).returning(figures), 2.5),
    ],
)
def test_what_would_take_cents_for_the_value_is_refused_only_on_sqlite(connection, query, value):
    if connection.dialect.name == "postgresql":
        assert connection.scalar(query) == value
    else:
        with refused():
            connection.execute(query)


@pytest.mark.parametrize(
    ("query", "value"),
    [
        (select(func.min(price) + func.max(price) + 1), 6),
        (select(func.count(price.distinct())), 1),
        (select(func.sign(price)), 1),
        (select(func.coalesce(func.sum(discount), 0)), 0),
        (select(func.coalesce(func.sum(price), 0.0)), 2.5),
        (select(func.coalesce(func.sum(price), cast(0, sa.Numeric(10, 2)))), 2.5),
        (select(func.coalesce(func.sum(discount), cast(0, sa.Integer))), 0),
        (select(func.coalesce(func.sum(price), sa.literal_column("0", sa.Numeric))), 2.5),
        (select(func.coalesce(func.sum(price), cast(sa.text("0.00"), sa.Numeric))), 2.5),
        (select(func.coalesce(func.sum(price), sa.literal(0, rate.type))), 2.5),
        (select(id_).order_by(cast(price, sa.Float).desc()), 3),
        (select(id_).order_by((cast(price, sa.Numeric(20, 4)) * id_).label("total")), 3),
        (select(func.rank().over(order_by=cast(price, sa.Float))), 1),
        (select(id_).where(cast(price, sa.Float).between(2, 3)), 3),
        (select(cast(price, sa.Float) / cast(price, sa.Float)), 1),
        (select(id_).order_by(case((id_ > 0, cast(price, sa.Float)))), 3),
        (select(cast(price, sa.Float).is_not(None)), True),
        (select(cast(price, sa.Float) > sa.bindparam("limit", "3", sa.Float)), False),
        (select(func.sum(id_ * price)), 7.5),
        (select(price.op("*")(sa.literal(2))), 5),
        (select(cast(price, sa.Numeric().with_variant(price.type, "sqlite"))), 2.5),
        (select(func.sum(price).over(order_by=id_)), 2.5),
        (select(func.rank().over(order_by=price)), 1),
        (select(func.sum(case((price > 1, price), else_=0))), 2.5),
        (select(func.avg(case((price > 1, 1), else_=0))), 1),
        (select(func.abs(price, type_=price.type)), 2.5),
        (select(type_coerce(func.abs(price), price.type)), 2.5),
        (select(cast(func.abs(price), price.type)), 2.5),
        (select(cast(Decimal("1.50"), price.type)), 1.5),
        (select(select(price).exists()), True),
        (select(id_).where(price >= average, func.abs(price) > 0), 3),
        (select(id_).where(sa.tuple_(id_, price).in_(select(id_, price))), 3),
        (select(id_).order_by(func.abs(price - 1).desc()), 3),
        (goods.update().values(price=func.abs(-price)).returning(price), 2.5),
        (goods.update().values(id=4).where(price >= average).returning(id_), 4),
    ],
)
def test_what_keeps_the_unit_is_right_on_both(connection, query, value):
    assert connection.scalar(query) == value


@pytest.mark.parametrize(
    ("make", "values"),
    [
        (lambda n: func.coalesce(discount, n), [0, 2.5, 5]),
        (lambda n: func.lag(price, 1, n, type_=price.type).over(), [0, 2.5, 5]),
        (lambda n: type_coerce(case((id_ < 0, price), else_=n), price.type), [0, 2.5, 5]),
        (lambda n: func.coalesce(discount, cast(n, sa.Numeric(10, 2))), [0, 2.5, 5]),
        (lambda n: func.coalesce(discount, cast(str(n), sa.Numeric)), [0, 2.5, 5]),
        (lambda n: cast(price, sa.Float) > n, [True, False, False]),
        (lambda n: func.abs(price) > n, [True, False, False]),
        (lambda n: func.abs(price) + n + 1 > 6, [False, False, True]),
        (lambda n: func.abs(price).in_([n, 7]), [False, True, False]),
        (lambda n: func.avg(price).between(2.499, n), [False, True, True]),
    ],
)
def test_a_parameter_gets_the_unit_of_its_neighbour_also_when_cached(connection, make, values):
    assert [connection.scalar(select(make(n))) for n in (0, Decimal("2.5"), 5)] == values


@only_sqlite
@pytest.mark.parametrize("value", [func.total(price), func.ifnull(price, 0), func.hex(price)])
def test_the_functions_that_only_sqlite_has_are_refused_too(connection, value):
    with refused():
        connection.execute(select(value))


@only_sqlite
def test_a_cast_that_would_round_a_parameter_is_refused(connection):
    with pytest.raises(sa.exc.StatementError, match="round the number in Python"):
        connection.execute(select(func.coalesce(price, cast(2.5, sa.Integer))))


@only_sqlite
def test_a_program_can_ask_for_the_cents(connection):
    assert connection.scalar(select(func.avg(type_coerce(price, sa.BigInteger)))) == 250


@only_sqlite
def test_queries_of_the_orm_are_checked(connection):
    class Good: ...

    registry().map_imperatively(Good, goods)
    with Session(connection) as session:
        assert session.query(Good).filter(func.abs(Good.price) < 3).one().price == 2.5
        session.execute(sa.update(Good).values(price=func.ifnull(Good.discount, 4)))
        assert session.scalar(select(Good.price)) == 4
        assert session.scalar(select(Good).from_statement(sa.text("SELECT * FROM goods"))).id == 3
        assert session.scalar(sa.update(Good).values(price=1).returning(Good)).price == 1
        with refused():
            session.query(func.avg(Good.price)).all()


def test_the_engine_of_an_application_is_left_alone(sqlite):
    assert "avg" in str(select(func.avg(price)).compile(sa.create_engine("sqlite://")))
