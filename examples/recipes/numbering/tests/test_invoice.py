from worker.testing import World

from shop.domain.invoice import IssueInvoice, Year


def test_a_repeated_command_gets_the_same_number(world: World) -> None:
    first, second = (IssueInvoice(year=Year(2027), cents=cents) for cents in (100, 200))
    numbers = [world.client.call(each).body["invoice_id"] for each in (first, first, second)]
    assert numbers == ["2027/00001", "2027/00001", "2027/00002"]
