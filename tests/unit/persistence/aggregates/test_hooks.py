"""A hook of a connection is told from those of its engine."""

import pytest
import sqlalchemy as sa

from persistence.aggregates.hooks import has_own_hook


@pytest.mark.parametrize("engine_has_hook", [False, True])
def test_a_connection_has_an_own_hook_only_after_one_was_added_to_it(engine_has_hook):
    engine = sa.create_engine("sqlite://")
    if engine_has_hook:
        sa.event.listen(engine, "begin", lambda _: None)
    with engine.connect() as connection:
        assert not has_own_hook(connection)
        sa.event.listen(connection, "begin", lambda _: None)
        assert has_own_hook(connection)
    engine.dispose()
