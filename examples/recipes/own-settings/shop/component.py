from dataclasses import dataclass
from pathlib import Path

from environs import Env
from worker import Aggregate, TeamSettings

from shop.domain.loan import LoanHandler

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"


@dataclass(frozen=True, kw_only=True)
class LoanSettings(TeamSettings):
    max_loan: int


def read_team_settings(env: Env) -> LoanSettings:
    return LoanSettings(max_loan=env.int("MAX_LOAN", 1_000))


AGGREGATES = (
    Aggregate(
        name="loan",
        handler=LoanHandler,
        dependencies=lambda _, settings: {"max_loan": settings.of(LoanSettings).max_loan},
    ),
)
