from dataclasses import dataclass

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Task,
    handles,
    message,
)


@message
class Order(Command):
    meal_id: int
    dish: str


@message
class AskKitchen(Task):
    meal_id: int
    dish: str


@message
class Accept(InternalCommand):
    meal_id: int


@message
class Refuse(InternalCommand):
    meal_id: int
    code: str


@dataclass
class MealDTO:
    id: int
    state: str = "ordered"
    version: int = 0


class Meal(AggregateRoot[MealDTO]):
    @message
    class Ordered:
        """The meal waits for the kitchen's answer."""

    @message
    class Accepted:
        """The kitchen will cook the meal."""

    @message
    class Refused:
        """The kitchen will not cook the meal."""

        code: str

    def accept(self) -> Accepted:
        self.dto.state = "accepted"
        return self.Accepted()

    def refuse(self, code: str) -> Refused:
        self.dto.state = "refused"
        return self.Refused(code=code)


class MealHandler(CommandHandler[Meal]):
    @handles(Order)
    def order(self, command: Order) -> Change:
        self.repository.require_new(command.meal_id)
        change = self.saved(Meal(MealDTO(command.meal_id)), Meal.Ordered())
        return change.then(AskKitchen(meal_id=command.meal_id, dish=command.dish))

    @handles(Accept)
    def accept(self, command: Accept) -> Change:
        meal = self.repository.get(command.meal_id)
        return self.saved(meal, meal.accept())

    @handles(Refuse)
    def refuse(self, command: Refuse) -> Change:
        meal = self.repository.get(command.meal_id)
        return self.saved(meal, meal.refuse(command.code))
