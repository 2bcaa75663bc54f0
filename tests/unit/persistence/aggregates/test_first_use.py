"""Several threads may use a mapped class for the first time at once."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import make_dataclass
from threading import Barrier, BrokenBarrierError

import sqlalchemy as sa

from persistence import Mapping
from persistence.aggregates import stray_attributes
from persistence.batches.batch import Batch


def test_a_class_is_instrumented_once(sqlite, monkeypatch):
    columns = sa.Column("id", sa.Integer, primary_key=True), sa.Column("version", sa.Integer)
    dto = make_dataclass("PurseDTO", [("id", int), ("version", int)])
    Mapping(dto, sa.Table("purses", sa.MetaData(), *columns)).apply()
    watched = []
    both = Barrier(2)

    def watch_building(cls):
        watched.append(cls)
        with suppress(BrokenBarrierError):
            both.wait(0.3)

    def use(_):
        with Batch(sqlite, "tests") as batch:
            batch.segment.identity_map(dto, "purse")

    monkeypatch.setattr(stray_attributes, "watch_building", watch_building)
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(use, range(2)))
    assert watched == [dto]
