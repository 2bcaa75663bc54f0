"""The base class of aggregates, and the interfaces of an aggregate and its DTO."""

from typing import Any, Generic, Protocol, TypeVar

from domain.ids import AggregateId


class HasID(Protocol):
    """The protocol of an aggregate: a command handler requires only that it has an `id`."""

    @property
    def id(self) -> AggregateId:
        """The id of the aggregate."""


class DTO(Protocol):
    """The stored state of an aggregate (a data transfer object).

    Attributes:
        id: The id of the aggregate: a `UUID`, an `int` or a `str`, or a `NewType` of one.
        version: The number of events of the aggregate. The repository increments it.
    """

    id: Any
    version: int


A = TypeVar("A", bound=HasID)  # the class of an aggregate
D = TypeVar("D", bound=DTO)  # the class of a DTO


class AggregateRoot(Generic[D]):
    """The base class of an aggregate: an object that enforces business rules on its stored state.

    The type argument is the class of the DTO, from which the table is derived. A method of the
    aggregate checks the rules, changes the DTO, and returns a domain event. To reject a command,
    it raises a `DomainError`. Domain events are classes under `@message` in its body.

    An event is published with all its fields, including those with `init=False`, but without its
    properties. It may use `slots=True`. A class that other events extend is a common base, and is
    not published itself.

    An event may declare a field that the component adds only if it has the same meaning:
    `timestamp` as a `datetime`, `event_id` with a `default_factory`, or the key with the id of the
    aggregate as its value. It cannot declare `command_id`.

    Args:
        dto: The stored state of the aggregate.

    Attributes:
        dto: The stored state. Only the aggregate and its repository should use it.

    Example:
        ```python
        class Account(AggregateRoot[AccountDTO]):
            @message
            class Deposited:
                amount: int

            def deposit(self, amount: int) -> Deposited:
                self.dto.balance += amount
                return self.Deposited(amount=amount)
        ```
    """

    def __init__(self, dto: D) -> None:
        self.dto = dto

    @property
    def id(self) -> Any:
        """The id of the aggregate, with the type that the field `id` of its DTO has."""
        return self.dto.id
