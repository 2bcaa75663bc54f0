from worker.testing import World

from shop.domain.wallet import Open, Overdraft, Transfer, WalletID

ANN = WalletID(1)
BOB = WalletID(2)


def test_a_transfer_changes_both_wallets_or_neither(world: World) -> None:
    world.handle(Open(wallet_id=ANN, cents=500))
    world.handle(Open(wallet_id=BOB, cents=0))
    world.handle(Transfer(wallet_id=ANN, to_id=BOB, cents=200))
    assert (world.view(ANN).cents, world.view(BOB).cents) == (300, 200)

    world.handle(Transfer(wallet_id=ANN, to_id=BOB, cents=301))
    assert isinstance(world.error, Overdraft)
    assert (world.view(ANN).cents, world.view(BOB).cents) == (300, 200)
