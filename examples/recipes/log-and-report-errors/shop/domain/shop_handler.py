from typing import Any, TypeVar

from domain import AggregateRoot, Command, CommandHandler, Event
from structlog.contextvars import bound_contextvars

A = TypeVar("A", bound=AggregateRoot[Any])


class ShopHandler(CommandHandler[A]):
    def handle(self, command: Command) -> list[Event]:
        with bound_contextvars(user=self.context.headers.get("user-id")):
            return super().handle(command)
