"""The short listings about publications work in the example `wallet`, which survives its kills."""

import subprocess
import sys
from shutil import copytree
from textwrap import indent

import pytest

from tests.support import interpreter, pages
from tools.workers import ROOT, only

HANDLER, REFERENCE = "how-to/callback-to-handler.md", "reference/publications.md"
FURTHER_PARTS = """
from sqlalchemy.orm import Session

def book_and_commit(session, wallet_id, cents):
    wallet = session.get_one(Wallet, wallet_id)
    wallet.balance += cents
    session.commit()

class Order(Wallets):
    @message
    class Paid:
        pass

    @handles(Book)
    def book(self, command: Book) -> Change:
{joined}
        wallet = self.session.get_one(Wallet, command.wallet_id)
        return self.refuse(command) if wallet.balance < 0 else self.done(self.Paid())

{refusal}

{answer}
{reaction}

class Both(Order, Balances):
    pass

SERVICES = (Service("wallet", Both, "wallet_id", metadata=Base.metadata),)
SUBSCRIPTIONS += (Subscription.of_queue("calls", translate),)
PUBLICATION_EXCHANGES += ("bank", "")
"""
TEST = """
from sqlalchemy import insert
from worker import RawMessage
from wallet.models import Wallet

def test_all(world):
    world.execute(insert(Wallet).values(id=7, balance=0))
    for cents in (5, -6):
        body = b'{"walletId": 7, "cents": %d}' % cents
        world.deliver("wallet.bookings", RawMessage(body=body, message_id=str(cents)))
    for caller in (None, "ann"):
        call = {"message_id": str(caller), "reply_to": caller, "correlation_id": "call 1"}
        world.deliver("calls", RawMessage(body=b'{"walletId": 7}', **call))
    assert [(each.exchange, each.routing_key, each.body) for each in world.publications] == [
        ("erp", "order.paid", {"orderId": 7}),
        ("bank", "refused", {"walletId": 7, "cents": -6}),
        ("", "ann", {"balance": 5}),
    ]
    assert world.publications[-1].correlation_id == "call 1"
"""


def test_the_listings_work_together(tmp_path):
    project = copytree(ROOT / "examples" / "wallet", tmp_path / "wallet")
    listing = pages.files(HANDLER)["src/bookings/component.py"]
    parts = FURTHER_PARTS.format(
        joined=indent(pages.example("how-to/application-service.md", "joined session"), 8 * " "),
        refusal=indent(pages.example(HANDLER, "refusal"), 4 * " "),
        answer=pages.example(REFERENCE, "answer"),
        reaction=pages.example(REFERENCE, "reaction"),
    )
    (project / "src" / "wallet" / "component.py").write_text(listing + parts)
    (project / "tests" / "test_callback.py").write_text(TEST)
    result = interpreter.run(["pytest", "-q"], only({}), project)
    assert "2 passed" in result.stdout, result.stdout + result.stderr


@pytest.mark.server
@pytest.mark.parametrize("kill_count", [1, pytest.param(10, marks=pytest.mark.long)])
def test_make_example_wallet_counts_no_damage_for_the_component(kill_count):
    command = [sys.executable, "-m", "tools.wallet", f"--kills={kill_count}"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    rows = [line.split("│")[1:4] for line in result.stdout.splitlines() if "│" in line]
    counts = {label.strip(): (int(old), int(new)) for label, old, new in rows}
    assert counts["Kills"] == (kill_count, kill_count)
    assert counts["Bookings that were doubled"][1] == counts["Bookings that were lost"][1] == 0
