"""A batch takes fewer commands while their aggregates are large."""

from contextlib import closing

import pytest

from persistence.engine import load_meter
from persistence.engine.errors import TooMuchLoaded
from tests.support.databases import on_both
from tests.support.program_steps import add_line, tag
from tests.support.programs import OK, Program, Runner, cart, kiosk, observe_commits

LARGE_IDS = range(3, 19)
LARGE_TEXT = "x" * 10_000


@on_both
@pytest.mark.parametrize(("mapping", "enlarge"), [("plain", tag), ("lines", add_line)])
def test_a_batch_loads_only_so_many_bytes(database, monkeypatch, mapping, enlarge):
    monkeypatch.setattr(load_meter, "MAX_LOADED_BYTES", 50_000)
    earlier = [cart(enlarge(LARGE_TEXT), id=id) for id in LARGE_IDS]
    large, small = [cart(id=id) for id in LARGE_IDS], [kiosk(id=id) for id in range(28)]
    program = Program(large, mapping=mapping, earlier=earlier, later=small)
    with closing(Runner(database)) as runner:
        runner.schema.create(program)
        assert runner.in_batches(program).outcomes == [OK] * 60
        units = [runner.scopes[number].unit for number in range(len(earlier), 60)]
    assert [units.count(unit) for unit in dict.fromkeys(units)] == [4, 4, 4, 4, 4, 8, 16]


def test_the_commands_of_one_large_aggregate_still_share_a_commit(sqlite, monkeypatch):
    monkeypatch.setattr(load_meter, "MAX_LOADED_BYTES", 5000)
    program = Program([cart()] * 4 + [cart(id=2)], earlier=[cart(tag(LARGE_TEXT))])
    assert observe_commits(sqlite, program).commits == [0, 0, 0, 0, 1]


def test_rows_that_are_too_many_are_freed_before_the_next_attempt(postgresql):
    with postgresql.engine.connect() as connection:
        cursor = connection.connection.cursor()
        cursor.execute("SELECT generate_series(1, 50000)")
        with pytest.raises(TooMuchLoaded):
            load_meter.LoadMeter(has_limit=True).measure(cursor)
        assert cursor.pgresult.ntuples == 0
