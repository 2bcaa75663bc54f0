"""The page of an aggregate says that nothing is planned only if that is known."""

from tests.extended.forget.test_forgetting_nobody_else import HTML, MEMBER, club
from tests.support.console import console
from tests.support.databases import on_sqlite
from worker.operations.history import DEFAULT_HISTORY_LIMIT

__all__ = ["club"]


@on_sqlite
def test_a_task_that_is_older_than_the_shown_history_is_a_further_step(club):
    for _ in range(DEFAULT_HISTORY_LIMIT + 5):  # Only the first is applied, and plans two tasks.
        club.join()
    with console(club.database, aggregates=None) as client:
        page = client.get(f"/aggregate?type=member&id={MEMBER}", headers=HTML).text
    assert "Only the latest" in page
    assert "No further step is planned" not in page
