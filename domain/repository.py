"""The interface through which a command handler loads and stores aggregates."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Generic

from domain.aggregate_root import A
from domain.context import CommandContext
from domain.exceptions import AlreadyExists, NotFound
from domain.follow_ups import FollowUp
from domain.ids import AggregateId
from domain.messages import Event
from domain.publication import Publication


class Repository(ABC, Generic[A]):
    """Loads and stores the aggregates of one kind, within the current transaction.

    An aggregate and its new events are stored in the same transaction. The worker passes a
    repository to each command handler. Unit tests can use `worker.testing.MemoryRepository`.

    Attributes:
        name: The public name of this kind of aggregate, such as `account`. It appears in error
            messages and in the headers of events.
    """

    name: str

    @abstractmethod
    def find(self, aggregate_id: AggregateId) -> A | None:
        """Load an aggregate if it exists.

        Args:
            aggregate_id: The id of the aggregate.

        Returns:
            The aggregate, including the changes of the current transaction, or None. It is also
                None for an id that no aggregate can have, such as an empty text.

        Raises:
            TypeError: The aggregate has `int` or `str` ids, and this one has another type.
        """

    @abstractmethod
    def save(self, aggregate: A, events: Sequence[Event]) -> None:
        """Store an aggregate and its new events, and increment its version once for each event.

        A command handler does not call this method itself: it returns `self.saved(...)`.
        Saving an aggregate with an invalid id fails the attempt.

        Args:
            aggregate: A new or changed aggregate.
            events: The public events that describe the change, in order.
        """

    @abstractmethod
    def remove(self, aggregate: A, events: Sequence[Event]) -> None:
        """Delete an aggregate, and store its final events.

        A command handler does not call this method itself: it returns `self.removed(...)`.

        Args:
            aggregate: The aggregate to delete.
            events: The public events that describe the removal, in order.
        """

    def schedule(self, follow_ups: Sequence[FollowUp]) -> None:
        """Store follow-ups in the transaction of the current command.

        A command handler does not call this method itself: it uses `Change.then`.

        Args:
            follow_ups: The commands to apply later, in order.

        Raises:
            NotImplementedError: This repository cannot store follow-ups.
        """
        raise NotImplementedError(f"{type(self).__name__} does not implement `schedule`.")

    def add_publications(
        self, publications: Sequence[Publication], aggregate_id: AggregateId | None
    ) -> None:
        """Store publications in the transaction of the current command.

        A command handler does not call this method itself: it uses `Change.then`.

        Args:
            publications: The messages to publish, in order.
            aggregate_id: The aggregate in whose order they go. None for that of the command.

        Raises:
            NotImplementedError: This repository cannot store publications.
        """
        # Not abstract: a project's own repository needs this method only if its handlers publish.
        raise NotImplementedError(f"{type(self).__name__} does not implement `add_publications`.")

    def now(self) -> datetime:
        """Tell the time from which the delays of follow-ups count.

        A command handler reads it as `self.now`.

        Returns:
            The time in UTC. Without a database, that of the system's clock.
        """
        return datetime.now(UTC)

    def command_context(self) -> CommandContext:
        """Tell who has sent the current command.

        A command handler reads it as `self.context`.

        Returns:
            The context. Without a database, that of a first attempt without headers.
        """
        return CommandContext()

    def get(self, aggregate_id: AggregateId) -> A:
        """Load an aggregate that must exist.

        Args:
            aggregate_id: The id of the aggregate.

        Returns:
            The aggregate, including the changes of the current transaction.

        Raises:
            NotFound: No aggregate has this id. Unless it is caught, the command is rejected.
        """
        aggregate = self.find(aggregate_id)
        if aggregate is None:
            raise NotFound(self.name, aggregate_id)
        return aggregate

    def require_new(self, aggregate_id: AggregateId) -> None:
        """Check that an id is not in use, before an aggregate is created with it.

        Args:
            aggregate_id: The id of the new aggregate.

        Raises:
            AlreadyExists: An aggregate has this id. Unless it is caught, the command is rejected.
        """
        if self.find(aggregate_id) is not None:
            raise AlreadyExists(self.name, aggregate_id)
