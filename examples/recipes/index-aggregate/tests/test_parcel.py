from domain import CommandAccepted
from worker.testing import World

from shop.domain.parcel import Dispatch, ParcelID, ReportDelivery, TrackingCode

PARCEL_ID = ParcelID(7001)
CODE = TrackingCode("RR123456785CZ")


def test_a_report_reaches_its_parcel(world: World) -> None:
    world.handle(Dispatch(parcel_id=PARCEL_ID, tracking_code=CODE))
    world.handle(ReportDelivery(tracking_code=CODE))
    assert isinstance(world.outcomes[-1], CommandAccepted)
    assert not world.view(PARCEL_ID).is_delivered

    world.advance()
    assert world.view(PARCEL_ID).is_delivered
