"""A project with tables that a test declares as source code, and PostgreSQL's view of them."""

import re
from pathlib import Path

from sqlalchemy import text

from tests.support.changing_shop import ChangingShop, edit
from tests.support.postgresql import connect

_HEADER = """import enum

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql

from persistence import metadata

"""
_CREATE_ALL = """
import os

from sqlalchemy import create_engine

from persistence import metadata
from shop.persistence import tables

metadata.create_all(create_engine(os.environ["DATABASE_URL"]))
"""
_CATALOGUE = text("""
    SELECT conname::text, pg_get_constraintdef(oid) FROM pg_constraint
    WHERE conrelid = ANY (ARRAY[to_regclass('items'), to_regclass('shelves')]) AND contype <> 'n'
    UNION ALL
    SELECT indexname || ' (index)', indexdef FROM pg_indexes WHERE tablename IN ('items', 'shelves')
    UNION ALL
    SELECT 'items.' || column_name,
        concat_ws(' ', column_default, generation_expression, collation_name)
    FROM information_schema.columns WHERE table_name = 'items'
    UNION ALL
    SELECT typname, string_agg(enumlabel, ',' ORDER BY enumsortorder)
    FROM pg_enum JOIN pg_type ON pg_type.oid = enumtypid GROUP BY typname
""")


class TableShop(ChangingShop):
    def declare(self, source: str) -> None:
        (self.folder / "shop/persistence/tables.py").write_text(_HEADER + source)

    def new_migration(self, url: str | None = None) -> str:
        return self.run(url or self.urls[0], "shop", "new", "migration", "change")

    @property
    def newest(self) -> Path:
        return max(self.migrations.glob("0*.py"))

    def write_by_hand(self, *lines: str) -> None:
        """Add a migration with this `upgrade`, in the way that `new migration` advises."""
        self.run(self.urls[0], "alembic", "revision", "-m", "by hand")
        self.prepend("".join(f"    {line}\n" for line in lines))

    def prepend(self, code: str) -> None:
        edit(self.newest, r"(?<=def upgrade\(\) -> None:\n)", code.replace("\\", "\\\\"))

    def follow_advice(self, said: str) -> None:
        """Add the lines that `new migration` has printed, to its file or to an empty one."""
        lines = re.findall(
            r"^    ((?: {4}){0,2}(?:with |if |from |steps\.|op\.|batch_op\.).*)", said, re.MULTILINE
        )
        if "create an empty one" in said:
            self.write_by_hand(*lines)
        elif lines:
            code = "".join(f"    {line}\n" for line in lines).replace("\\", "\\\\")
            edit(self.newest, r"(?=\n\ndef downgrade)", code)

    def create_all(self, url: str) -> None:
        (self.folder / "create_all.py").write_text(_CREATE_ALL)
        self.run(url, "create_all")


def catalogue(url: str) -> dict[str, str]:
    """Return the parts of `items` and `shelves`, and all enums, by name."""
    with connect(url) as connection:
        return dict(connection.execute(_CATALOGUE).all())
