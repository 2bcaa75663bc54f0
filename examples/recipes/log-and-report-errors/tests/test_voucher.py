import pytest
from prometheus_client import REGISTRY
from worker.testing import World

from shop.domain.voucher import Grant


def test_a_grant_is_logged_and_counted(world: World, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level("INFO", "shop")
    world.handle(Grant(voucher_id=1), headers={"user-id": "ann"})
    assert vars(caplog.records[-1])["user"] == "ann"
    assert REGISTRY.get_sample_value("shop_voucher_events_total")
