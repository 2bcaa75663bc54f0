import pytest
from worker.testing import World

from shop.domain.campaign import Launch, WrongTenant
from shop.tenants import build_launch


def test_each_tenant_begins_with_one_offer(world: World) -> None:
    world.handle(build_launch("acme", "spring", "ann", "bob", key="1"))
    world.handle(build_launch("tiny", "spring", "eve", key="1"))
    assert [task.address for task in world.tasks] == ["ann", "eve"]


def test_an_id_has_one_tenant() -> None:
    for tenant in ("tiny", "ac", "acme/eu"):
        with pytest.raises(WrongTenant):
            Launch(campaign_id="acme/eu/spring", tenant=tenant, addresses=())
