from uuid import uuid4

import pytest
from httpx import ASGITransport, AsyncClient
from worker.testing import World

from shop.web import create_app

pytestmark = pytest.mark.anyio


@pytest.fixture
def anyio_backend() -> str:
    return "asyncio"


@pytest.fixture
def http(world: World) -> AsyncClient:
    app = create_app(world.client, world.queries("account"))
    return AsyncClient(transport=ASGITransport(app), base_url="http://shop")


async def test_a_change_is_answered_with_the_new_state(http: AsyncClient, world: World) -> None:
    account = f"/accounts/{uuid4()}"
    await http.put(account)
    response = await http.patch(account, json={"value": "blue"})
    assert response.json()["value"] == "blue"
    assert world.published[-1].type == "account.Updated"


async def test_only_a_request_with_the_same_key_can_be_repeated(http: AsyncClient) -> None:
    account = f"/accounts/{uuid4()}"
    key = {"Idempotency-Key": str(uuid4())}
    first = await http.put(account, headers=key)
    repeat = await http.put(account, headers=key)
    other = await http.put(account)
    assert (first.status_code, repeat.status_code, other.status_code) == (200, 200, 409)
