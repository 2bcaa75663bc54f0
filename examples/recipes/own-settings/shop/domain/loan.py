from dataclasses import dataclass

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    DomainError,
    Repository,
    handles,
    message,
)


@message
class Borrow(Command):
    loan_id: int
    euros: int


class LoanTooLarge(DomainError):
    code = "loan-too-large"


@dataclass
class LoanDTO:
    id: int
    euros: int
    version: int = 0


class Loan(AggregateRoot[LoanDTO]):
    @message
    class Granted:
        """The loan was granted."""


class LoanHandler(CommandHandler[Loan]):
    def __init__(self, repository: Repository[Loan], *, max_loan: int) -> None:
        super().__init__(repository)
        self.max_loan = max_loan

    @handles(Borrow)
    def borrow(self, command: Borrow) -> Change:
        self.repository.require_new(command.loan_id)
        if command.euros > self.max_loan:
            raise LoanTooLarge(f"A loan can be at most {self.max_loan} euros.")
        return self.saved(Loan(LoanDTO(command.loan_id, command.euros)), Loan.Granted())
