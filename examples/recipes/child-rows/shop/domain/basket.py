from dataclasses import dataclass, field

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message


@message
class SetQuantity(Command):
    basket_id: int
    product: str
    quantity: int


@dataclass
class LineDTO:
    product: str
    quantity: int


@dataclass
class BasketDTO:
    id: int
    lines: list[LineDTO] = field(default_factory=list)
    version: int = 0


class Basket(AggregateRoot[BasketDTO]):
    @message
    class QuantitySet:
        product: str
        quantity: int

    def set_quantity(self, product: str, quantity: int) -> QuantitySet:
        self.dto.lines = [line for line in self.dto.lines if line.product != product]
        if quantity > 0:
            self.dto.lines.append(LineDTO(product, quantity))
        return self.QuantitySet(product=product, quantity=quantity)


class BasketHandler(CommandHandler[Basket]):
    @handles(SetQuantity)
    def set_quantity(self, command: SetQuantity) -> Change:
        basket = self.repository.find(command.basket_id)
        if basket is None:
            basket = Basket(BasketDTO(command.basket_id))
        return self.saved(basket, basket.set_quantity(command.product, command.quantity))
