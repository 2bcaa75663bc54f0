from dataclasses import dataclass
from typing import Annotated

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Meta,
    handles,
    message,
)

Quantity = Annotated[int, Meta(min=1)]


@message
class AddStock(Command):
    article_id: str
    quantity: Quantity


@message
class TakeStock(InternalCommand):
    article_id: str
    quantity: Quantity
    reservation_id: int


@message
class Request(Command):
    reservation_id: int
    article_id: str
    quantity: Quantity


@message
class Answer(InternalCommand):
    reservation_id: int
    is_granted: bool


@dataclass
class ArticleDTO:
    id: str
    stock: int = 0
    version: int = 0


class Article(AggregateRoot[ArticleDTO]):
    @message
    class StockChanged:
        stock: int

    def change_stock(self, difference: int) -> StockChanged:
        self.dto.stock += difference
        return self.StockChanged(stock=self.dto.stock)


class ArticleHandler(CommandHandler[Article]):
    @handles(AddStock)
    def add_stock(self, command: AddStock) -> Change:
        article = self.repository.find(command.article_id)
        if article is None:
            article = Article(ArticleDTO(command.article_id))
        return self.saved(article, article.change_stock(command.quantity))

    @handles(TakeStock)
    def take_stock(self, command: TakeStock) -> Change:
        article = self.repository.find(command.article_id)
        if article is None or article.dto.stock < command.quantity:
            no = Answer(reservation_id=command.reservation_id, is_granted=False)
            return self.unchanged().then(no)
        yes = Answer(reservation_id=command.reservation_id, is_granted=True)
        return self.saved(article, article.change_stock(-command.quantity)).then(yes)


@dataclass
class ReservationDTO:
    id: int
    is_granted: bool | None = None
    version: int = 0


class Reservation(AggregateRoot[ReservationDTO]):
    @message
    class Requested:
        article_id: str
        quantity: int

    @message
    class Answered:
        is_granted: bool

    def answer(self, is_granted: bool) -> Answered:
        self.dto.is_granted = is_granted
        return self.Answered(is_granted=is_granted)


class ReservationHandler(CommandHandler[Reservation]):
    @handles(Request)
    def request(self, command: Request) -> Change:
        self.repository.require_new(command.reservation_id)
        requested = Reservation.Requested(article_id=command.article_id, quantity=command.quantity)
        return self.saved(Reservation(ReservationDTO(command.reservation_id)), requested)

    @handles(Answer)
    def answer(self, command: Answer) -> Change:
        reservation = self.repository.get(command.reservation_id)
        return self.saved(reservation, reservation.answer(command.is_granted))


def take_stock(event: Reservation.Requested, reservation_id: int) -> TakeStock:
    return TakeStock(
        article_id=event.article_id, quantity=event.quantity, reservation_id=reservation_id
    )
