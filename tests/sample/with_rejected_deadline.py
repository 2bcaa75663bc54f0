"""Loans, whose deadline can be rejected, and the aggregates of `natural_ids`."""

from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import Engine

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    InternalCommand,
    handles,
)
from tests.sample import natural_ids
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Lend(Command):
    """Lend a book, which is recalled after a week."""

    loan_id: int
    is_disputed: bool = False


@dataclass(frozen=True, kw_only=True)
class Settle(Command):
    """End the dispute about a loan. Without one, nothing changes."""

    loan_id: int


@dataclass(frozen=True, kw_only=True)
class Recall(InternalCommand):
    """Ask for the book."""

    loan_id: int


class Disputed(DomainError):
    """A disputed loan cannot be recalled."""

    code = "disputed"


@dataclass
class LoanDTO:
    id: int
    is_disputed: bool = False
    is_recalled: bool = False
    version: int = 0


class Loan(AggregateRoot[LoanDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Changed:
        """The loan has changed."""


class LoanHandler(CommandHandler[Loan]):
    @handles(Lend)
    def lend(self, command: Lend) -> Change:
        change = self.saved(Loan(LoanDTO(command.loan_id, command.is_disputed)), Loan.Changed())
        return change.then(Recall(loan_id=command.loan_id), after=timedelta(days=7))

    @handles(Settle)
    def settle(self, command: Settle) -> Change:
        loan = self.repository.get(command.loan_id)
        if not loan.dto.is_disputed:
            return self.unchanged()
        loan.dto.is_disputed = False
        return self.saved(loan, Loan.Changed())

    @handles(Recall)
    def recall(self, command: Recall) -> Change:
        loan = self.repository.get(command.loan_id)
        if loan.dto.is_disputed:
            raise Disputed("The loan is disputed.")
        loan.dto.is_recalled = True
        return self.saved(loan, Loan.Changed())


LOAN = Aggregate(name="loan", handler=LoanHandler)
AGGREGATES = (LOAN, *natural_ids.AGGREGATES)

# No migration creates this table, so other tests must not find it among the program's tables.
LOAN.mapping.table.metadata.remove(LOAN.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the tables of all these aggregates."""
    natural_ids.make_table(engine)
    LOAN.mapping.table.create(engine, checkfirst=True)
