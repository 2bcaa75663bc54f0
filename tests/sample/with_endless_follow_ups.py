"""A follow-up that causes itself for ever: `AGGREGATES=tests.sample.with_endless_follow_ups`."""

from dataclasses import dataclass

from sqlalchemy import Engine

from domain import AggregateRoot, Change, Command, CommandHandler, InternalCommand, handles
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Start(Command):
    """Begin an endless chain of ticks."""

    ticker_id: int


@dataclass(frozen=True, kw_only=True)
class Tick(InternalCommand):
    """Count a tick, and schedule the next one at once."""

    ticker_id: int


@dataclass(frozen=True, kw_only=True)
class Mark(Command):
    """Add a word to the marks of a ticker, which is created if necessary."""

    ticker_id: int
    word: str


@dataclass
class TickerDTO:
    id: int
    ticks: int = 0
    marks: str = ""
    version: int = 0


class Ticker(AggregateRoot[TickerDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        """The ticker has started, ticked, or got a mark."""


class TickerHandler(CommandHandler[Ticker]):
    @handles(Start)
    def start(self, command: Start) -> Change:
        ticker = Ticker(TickerDTO(command.ticker_id))
        return self.saved(ticker, Ticker.Changed()).then(Tick(ticker_id=ticker.id))

    @handles(Tick)
    def tick(self, command: Tick) -> Change:
        ticker = self.repository.get(command.ticker_id)
        ticker.dto.ticks += 1
        return self.saved(ticker, Ticker.Changed()).then(Tick(ticker_id=ticker.id))

    @handles(Mark)
    def mark(self, command: Mark) -> Change:
        ticker = self.repository.find(command.ticker_id) or Ticker(TickerDTO(command.ticker_id))
        ticker.dto.marks += f" {command.word}"
        return self.saved(ticker, Ticker.Changed())


TICKER = Aggregate(name="ticker", handler=TickerHandler)
AGGREGATES = (TICKER,)

# No migration creates this table, so other tests must not find it among the program's tables.
TICKER.mapping.table.metadata.remove(TICKER.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of tickers."""
    TICKER.mapping.table.create(engine, checkfirst=True)
