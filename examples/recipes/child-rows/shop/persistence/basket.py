"""Stores each line of a basket as a row of a second table, so that a report can search the lines.

That is slower than the default, in which the list is JSON in one column. So keep the single column
if nobody searches it.

With `delete-orphan`, a line that is removed from the list loses its row. Columns that you do not
declare are derived from the DTOs. The view of a basket has only the columns of its own table, so
read the lines by SQL, as the test does.
"""

from persistence import Mapping, metadata
from sqlalchemy import BigInteger, CheckConstraint, Column, ForeignKey, Table, Text
from sqlalchemy.orm import relationship

from shop.domain.basket import BasketDTO, LineDTO

baskets = Table("baskets", metadata, CheckConstraint("version > 0", name="version_is_positive"))
lines = Table(
    "basket_lines",
    metadata,
    Column("basket_id", BigInteger, ForeignKey("baskets.id"), primary_key=True),
    Column("product", Text, primary_key=True, index=True),
)

MAPPING = Mapping(
    BasketDTO,
    baskets,
    properties={
        "lines": relationship(LineDTO, cascade="all, delete-orphan", order_by=lines.c.product)
    },
    parts=(Mapping(LineDTO, lines),),
)
