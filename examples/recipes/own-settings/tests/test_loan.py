import pytest
from worker.testing import World

from shop.domain.loan import Borrow, LoanTooLarge


def test_the_variable_limits_a_loan(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MAX_LOAN", "50")
    world.handle(Borrow(loan_id=1, euros=50))
    assert world.view(1).euros == 50

    world.handle(Borrow(loan_id=2, euros=51))
    assert isinstance(world.error, LoanTooLarge)
