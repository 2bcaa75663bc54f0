from dataclasses import dataclass

from domain import AggregateRoot, Change, Command, CommandHandler, Task, handles, message


@message
class Register(Command):
    customer_id: int
    email: str


@message
class SendWelcome(Task):
    customer_id: int


@dataclass
class CustomerDTO:
    id: int
    email: str
    version: int = 0


class Customer(AggregateRoot[CustomerDTO]):
    @message
    class Registered:
        """The customer has registered."""


class CustomerHandler(CommandHandler[Customer]):
    @handles(Register)
    def register_customer(self, command: Register) -> Change:
        self.repository.require_new(command.customer_id)
        customer = Customer(CustomerDTO(command.customer_id, command.email))
        change = self.saved(customer, Customer.Registered())
        return change.then(SendWelcome(customer_id=customer.id))
