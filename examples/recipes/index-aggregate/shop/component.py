from pathlib import Path

from worker import Aggregate

from shop.domain.parcel import ParcelHandler, TrackingHandler

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

TRACKING = Aggregate(name="tracking", handler=TrackingHandler, publish=False)
PARCEL = Aggregate(
    name="parcel",
    handler=ParcelHandler,
    others={"tracking_code": "tracking"},
    dependencies=lambda unit_of_work, _: {"index": TRACKING.repository(unit_of_work)},
)
AGGREGATES = (TRACKING, PARCEL)
