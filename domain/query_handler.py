"""The query handler, and the interface through which it reads views of aggregates."""

from abc import ABC, abstractmethod
from collections.abc import Collection, Sequence
from typing import Any, Generic, TypeVar

from domain.exceptions import NotFound
from domain.ids import AggregateId

V = TypeVar("V")  # the class of a view


class Views(ABC, Generic[V]):
    """Read-only access to the committed state of the aggregates of one kind.

    A view is a frozen dataclass with some or all fields of the DTO. Views may be read from another
    database than the one that commands write to, such as a replica.

    Attributes:
        name: The public name of this kind of aggregate, such as `account`.
    """

    name: str

    def find(self, aggregate_id: AggregateId) -> V | None:
        """Read the view of one aggregate if it exists.

        Args:
            aggregate_id: The id of the aggregate.

        Returns:
            The committed state of the aggregate, or None.
        """
        return next(iter(self.list(limit=1, id=aggregate_id)), None)

    @abstractmethod
    def list(
        self, *, after: AggregateId | None = None, limit: int | None = None, **equal: Any
    ) -> Sequence[V]:
        """Read all matching views, or one page, ordered by id. Text ids are ordered by code point.

        `after` continues after that id, even if earlier aggregates no longer match. The pages do
        not show one moment: they miss a new aggregate whose id they have already passed.

        Args:
            after: Return only views with a greater id. Pass the last id of the previous page.
            limit: The maximum number of views. Without it, all are returned.
            **equal: The values that fields must have, such as `owner="Ann"`.

        Returns:
            The matching views.

        Raises:
            KeyError: The view has no field with a name in `equal`.
            ValueError: There is no `limit`, and more than 10,000 views match.
            AggregateLoadError: A stored value does not fit its class. The error names the table,
                the field and the id. It is no `DomainError`, even if the class has raised one.
        """


def check_filter_names(kind: str, field_names: Collection[str], names: Collection[str]) -> None:
    """Raise `KeyError` if `Views.list` is to filter by a field that the view lacks."""
    for name in names:
        if name not in field_names:
            raise KeyError(
                f"The view of {kind} has no field {name!r} to filter by. Its fields:"
                f" {', '.join(field_names)}."
            )


class QueryHandler(Generic[V]):
    """Answers queries about the aggregates of one kind, without changing them.

    Attributes:
        views: The source of the views. Use `views.list` to read several.
    """

    def __init__(self, views: Views[V]) -> None:
        self.views = views

    def get(self, aggregate_id: AggregateId) -> V:
        """Read the view of an aggregate that must exist.

        Args:
            aggregate_id: The id of the aggregate.

        Returns:
            The committed state of the aggregate.

        Raises:
            NotFound: No aggregate has this id.
        """
        view = self.views.find(aggregate_id)
        if view is None:
            raise NotFound(self.views.name, aggregate_id)
        return view
