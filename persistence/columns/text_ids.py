"""The column type of an aggregate's text id."""

import sqlalchemy as sa


def exact_text_type() -> sa.Text:
    """Return the column type for text ids, which both databases sort by code point, like Python."""
    return sa.Text().with_variant(sa.Text(collation="C"), "postgresql")
