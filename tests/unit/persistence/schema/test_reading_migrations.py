"""What is learned from hand-written migrations without a database."""

from types import SimpleNamespace

import pytest

from persistence.schema.memory import _find_never_created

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
