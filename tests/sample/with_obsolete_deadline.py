"""Loans with integer ids, each with a deadline that can end in every way."""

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
from worker import Aggregate


@dataclass(frozen=True, kw_only=True)
class Lend(Command):
    """Grant a loan, which is reviewed after an hour."""

    loan_id: int
    is_disputed: bool = False


@dataclass(frozen=True, kw_only=True)
class Confirm(Command):
    """Confirm a loan, which changes nothing."""

    loan_id: int


@dataclass(frozen=True, kw_only=True)
class Review(InternalCommand):
    """Review a loan. This is rejected if the loan is disputed, and otherwise changes nothing."""

    loan_id: int


class Disputed(DomainError):
    """A disputed loan cannot be reviewed."""

    code = "disputed"


@dataclass
class LoanDTO:
    id: int
    is_disputed: bool = False
    version: int = 0


class Loan(AggregateRoot[LoanDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Granted:
        """The loan was granted."""


class LoanHandler(CommandHandler[Loan]):
    @handles(Lend)
    def lend(self, command: Lend) -> Change:
        self.repository.require_new(command.loan_id)
        change = self.saved(Loan(LoanDTO(command.loan_id, command.is_disputed)), Loan.Granted())
        return change.then(Review(loan_id=command.loan_id), after=timedelta(hours=1))

    @handles(Confirm)
    def confirm(self, command: Confirm) -> Change:
        self.repository.get(command.loan_id)
        return self.unchanged()

    @handles(Review)
    def review(self, command: Review) -> Change:
        if self.repository.get(command.loan_id).dto.is_disputed:
            raise Disputed("The borrower disputes the loan.")
        return self.unchanged()


LOAN = Aggregate(name="loan", handler=LoanHandler)
AGGREGATES = (LOAN,)

# No migration creates this table, so other tests must not find it among the program's tables.
LOAN.mapping.table.metadata.remove(LOAN.mapping.table)


def make_table(engine: Engine) -> None:
    """Create the table of loans."""
    LOAN.mapping.table.create(engine, checkfirst=True)
