"""The conditions by which waiting commands are looked up."""

import sqlalchemy as sa

from persistence.engine.lookups import ByKey
from persistence.engine.queries import ColumnInListCondition
from persistence.tables import retries


def is_row_of(
    component_name: str | sa.BindParameter[str], table: sa.FromClause = retries
) -> sa.ColumnElement[bool]:
    """Build the condition that a row is a component's, without showing the planner its name.

    A name would prove the condition of `ix_retries_due`, which the planner could then scan.
    """
    name = sa.type_coerce(component_name, sa.Text)
    return table.c.component == sa.select(name).scalar_subquery()


IS_OWN_ROW = is_row_of(sa.bindparam("own"))
# The rows of the component `own` that have one of the command ids in `ids`.
IS_LISTED_COMMAND = ByKey(retries, IS_OWN_ROW, ColumnInListCondition(retries.c.command_id))
