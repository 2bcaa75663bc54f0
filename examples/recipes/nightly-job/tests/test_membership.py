from datetime import UTC, date, datetime

import pytest
from worker.testing import World

from shop.domain.membership import Join


def test_the_job_reads_all_pages(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shop.jobs.PAGE_SIZE", 2)
    for number, day in enumerate([1, 2, 1]):
        world.handle(Join(membership_id=number, last_day=date(2030, 1, day)))

    world.run_schedule("end-memberships", at=datetime(2030, 1, 2, 2, tzinfo=UTC))
    for _ in range(2):
        world.run_task(world.tasks[0])
        world.advance()
    assert [world.view(number).is_active for number in range(3)] == [False, True, False]
