from pathlib import Path

from worker import Aggregate

from shop.domain.wallet import WalletHandler

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="wallet", handler=WalletHandler, keys=("wallet_id", "to_id")),)
