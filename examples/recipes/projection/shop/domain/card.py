from dataclasses import dataclass
from uuid import UUID

from domain import AggregateRoot, Change, Command, CommandHandler, handles, message


@message
class TopUp(Command):
    card_id: UUID
    cents: int


@dataclass
class CardDTO:
    id: UUID
    balance: int = 0
    version: int = 0


class Card(AggregateRoot[CardDTO]):
    @message
    class ToppedUp:
        card_id: UUID
        balance: int

    def top_up(self, cents: int) -> ToppedUp:
        self.dto.balance += cents
        return self.ToppedUp(card_id=self.dto.id, balance=self.dto.balance)


class CardHandler(CommandHandler[Card]):
    @handles(TopUp)
    def top_up(self, command: TopUp) -> Change:
        card = self.repository.find(command.card_id)
        if card is None:
            card = Card(CardDTO(command.card_id))
        return self.saved(card, card.top_up(command.cents))
