"""What is learned from hand-written migrations without a database."""

from itertools import count
from types import SimpleNamespace

import pytest
import sqlalchemy as sa
from alembic import op

from persistence.schema import offline
from persistence.schema.memory import _find_never_created
from persistence.schema.offline import record_sql

FIRST = """"Create orders table."
def upgrade():
    op.create_table("orders", sa.Column("id", sa.Integer))
    op.create_table("users", sa.Column("note", sa.Text))
"""
ADD = '"ALTER TABLE orders ADD note text"'
COLUMN = 'sa.Column("note", sa.Text)'


@pytest.mark.parametrize(
    ("second", "may_create"),
    [
        (f"SQL = {ADD}\ndef upgrade():\n    op.execute(SQL)", True),
        (f'def upgrade():\n    add()\ndef add():\n    op.add_column("orders", {COLUMN})', True),
        (f'def upgrade():\n    for t in ["orders"]:\n        op.add_column(t, {COLUMN})', True),
        ('def upgrade():\n    op.rename_table("users", "orders")', True),
        ('def upgrade():\n    op.execute("CREATE TABLE orders (LIKE users)")', True),
        ('def upgrade():\n    op.execute("CREATE VIEW orders AS SELECT * FROM users")', True),
        ('def upgrade():\n    op.execute(";\\nCREATE UNLOGGED TABLE orders (note text)")', True),
        ('def upgrade():\n    op.execute("UPDATE orders SET id = id")', False),
        ('def upgrade():\n    op.execute("ALTER TABLE orders ADD size int")', False),
        (f"def upgrade():\n    pass\ndef downgrade():\n\n    op.execute({ADD})", False),
    ],
)
def test_a_column_is_missed_only_if_no_migration_may_have_made_it(tmp_path, second, may_create):
    migrations = []
    for revision, source in (("0001_orders", FIRST), ("0002_more", second)):
        (tmp_path / revision).write_text(source)
        migrations.append(SimpleNamespace(revision=revision, path=tmp_path / revision))
    missed = _find_never_created(["orders.note"], migrations)
    assert missed == ([] if may_create else ["orders.note"])


def test_a_loop_that_adds_rows_is_read_to_its_end():
    def upgrade():
        roles = op.create_table("roles", sa.Column("name", sa.Text))
        for name in "abcdefg":
            op.get_bind().execute(roles.insert().values(name=name))
            op.get_bind().execute(sa.text("INSERT INTO roles VALUES (:name)"), {"name": name})
        op.create_check_constraint("named", "roles", "name <> ''")

    script = record_sql(upgrade)
    assert script.error is None
    assert "CHECK" in script.sql


def test_a_loop_whose_statements_differ_is_ended(monkeypatch):
    monkeypatch.setattr(offline, "monotonic", count().__next__)  # Each statement takes a second.

    def upgrade():
        for number in range(20):
            op.get_bind().scalar(sa.text(f"SELECT {number}"))

    assert record_sql(upgrade).error is not None


def test_a_raw_connection_is_refused():
    engine = sa.create_engine("sqlite://")
    assert "opens a connection" in str(record_sql(lambda: engine.raw_connection().close()).error)
    engine.dispose()
