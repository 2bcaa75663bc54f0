"""`migrate` is killed after it has created a table, and runs again."""

from collections.abc import Callable
from pathlib import Path

from tests.support.checker import check
from tests.support.foreign import create
from tests.support.system import System
from tests.support.waiting import wait_for


def test_a_migration_that_is_killed_anywhere_is_mended_by_the_next(
    make_system: Callable[..., System], empty_database_url: str, tmp_path: Path
) -> None:
    system = make_system(empty_database_url)
    for table in (1, 5):
        mark = tmp_path / f"mark {table}"
        killed = system.start(
            "migrate",
            module="tests.support.kill_points",
            DATABASE_URL=system.database_url,  # as the owner of the tables
            KILL_POINT="during migration",
            KILL_AT=str(table),
            KILL_MARK=str(mark),
        )
        assert killed.wait() == -9, killed.log()
        assert mark.read_text() == "during migration"
    assert "up to date" in system.migrate()
    subscriber, sent = system.subscriber(), [create() for _ in range(5)]
    system.work()
    system.sender().send(sent)
    wait_for(lambda: subscriber.distinct() == 5, "the events")
    assert check(system, sent, subscriber.heard).problems == []
