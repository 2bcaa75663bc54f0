"""The base classes of commands and events, and the messages that every component has.

The docstrings of the built-in messages are published in the catalogue.
"""

import os
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from random import Random
from typing import Annotated, NewType, dataclass_transform
from uuid import UUID, uuid4

from domain.meta import Meta

CommandID = NewType("CommandID", UUID)
"""The id of a command. The sender chooses it, and a repeat of the command has the same one."""

EventID = NewType("EventID", UUID)
"""The id of an event. It stays the same if the event is published again."""

CommandType = Annotated[
    str, Meta(description="The type of the command. Empty if the message had no type.")
]
AggregateNames = Annotated[tuple[str, ...], Meta(description="The names of kinds of aggregates.")]

_ERROR_CODE_FIELD_DESCRIPTION = (
    "The cause, for programs. Be prepared for codes that you do not know."
)
_ERROR_REASON_FIELD_DESCRIPTION = "The cause, as a sentence for people."


_utc_now = partial(datetime.now, UTC)

# Event ids do not come from `uuid4`, which makes a system call for each id. The generator is
# private, because any code may seed the global one. It is seeded again after a fork, so that two
# processes do not generate the same ids.
_event_id_random_source = Random()  # noqa: S311 - an id is not a secret
os.register_at_fork(after_in_child=_event_id_random_source.seed)


def _new_event_id() -> EventID:
    return EventID(UUID(int=_event_id_random_source.getrandbits(128), version=4))


@dataclass_transform(frozen_default=True, kw_only_default=True, field_specifiers=(field,))
def message[MessageT](cls: type[MessageT]) -> type[MessageT]:
    """Declare a command, a task or an event: short for `@dataclass(frozen=True, kw_only=True)`.

    Type checkers treat both alike. For further options, such as `slots`, use `dataclass` itself.

    A default such as `= uuid4()` is computed only once, so write `field(default_factory=uuid4)`.
    Linters that report this mistake under `@dataclass`, as ruff's RUF009 does, miss it here.

    Args:
        cls: The class, with an annotation for each field.

    Returns:
        The same class, as a dataclass.

    Example:
        ```python
        @message
        class Pay(Command):
            order_id: int
        ```
    """
    return dataclass(frozen=True, kw_only=True)(cls)


@message
class Command:
    """The base class of commands: requests to change one aggregate.

    A subclass has `@message`, and a field for the id of the aggregate. Its JSON schema is
    derived from its fields, and its docstring describes it in the catalogue.

    A `DomainError` in its `__post_init__` rejects the command. A sender that uses the class gets
    that error as an exception, before anything is sent. A command that waits is read again later,
    so a check against the clock could then give another answer.

    Attributes:
        command_id: Identifies the command. A command that is sent again with the same id is
            applied only once. Defaults to a random UUID.
        timestamp: When the sender issued the command. Defaults to the current time in UTC.

    Example:
        ```python
        @message
        class Deposit(Command):
            account_id: UUID
            amount: int
        ```
    """

    command_id: CommandID = field(default_factory=lambda: CommandID(uuid4()))
    timestamp: datetime = field(default_factory=_utc_now)


@message
class InternalCommand(Command):
    """The base class of commands that only the component itself sends, with `Change.then`.

    An internal command differs from a public one in three ways:

    - Senders can neither send nor cancel it, and the catalogue does not offer it to them.
    - It publishes the events of its aggregate, but no `CommandAccepted`, `CommandRejected` or
      `CommandFailed`.
    - If it is rejected, it becomes a dead letter of the kind `rejected`, because no sender would
      hear of the rejection. Return `unchanged()` if it is merely obsolete.

    Example:
        ```python
        @message
        class Expire(InternalCommand):
            order_id: int
        ```
    """


@message
class Task(InternalCommand):
    """The base class of tasks: work outside the transaction, such as an HTTP call or a mail.

    A task is an internal command that belongs to no aggregate. A command handler adds it to its
    change with `Change.then`, so it is stored if and only if that change is. A method of a
    `TaskHandler` then runs it, in the process `worker tasks`. Its type is `task.<ClassName>`.

    Every attempt sees the same `command_id`, and the task of another subscriber has another.
    So derive the idempotency key for the other system from that id.

    The other system may refuse a known key with other content, so build the request from the task's
    fields. Each attempt repeats all calls of the method, so several calls need a key each. One task
    for each call is simpler: the first returns the second.

    The start reports a task without a handler only if it is defined or imported in the modules of
    your commands, handlers, reactions, schedules or subscriptions. For any other task without a
    handler, the attempt of the command that adds it fails.

    Example:
        ```python
        @message
        class Charge(Task):
            order_id: int
            amount: Decimal
        ```
    """

    def ordering_key(self) -> str | None:
        """Return a text such as `f"file {self.path}"`, or None for a task without an order.

        Tasks with equal texts run one at a time, in the order in which they were committed,
        whatever their classes and handlers. The method is called once, when the task is stored. If
        it raises, the attempt that has added the task fails.
        """
        return None


@message
class RunSchedule(InternalCommand):
    """Call the function of a schedule for one planned time. This command is built in."""

    schedule: Annotated[str, Meta(description="The name of the schedule.")]
    planned_at: Annotated[datetime, Meta(description="The time for which the run was planned.")]


@message
class Event:
    """The base class of public events: the published results of commands.

    A project rarely extends it. The command handler generates a subclass for each domain event of
    its aggregate, and listeners receive instances of these.

    Attributes:
        command_id: The id of the command that caused the event.
        event_id: Identifies the event, also if it is published again. Defaults to a random UUID.
        timestamp: When the event happened, with a time zone. Defaults to the current time in UTC.
    """

    command_id: CommandID
    event_id: EventID = field(default_factory=_new_event_id)
    timestamp: datetime = field(default_factory=_utc_now)


@message
class CommandAccepted(Event):
    """The command was applied, but had nothing to change, or no event to publish."""

    command_type: CommandType


@message
class CommandRejected(Event):
    """A business rule rejected the command, and nothing was changed."""

    command_type: CommandType
    code: Annotated[str, Meta(description=_ERROR_CODE_FIELD_DESCRIPTION, example="not-found")]
    reason: Annotated[
        str, Meta(description=_ERROR_REASON_FIELD_DESCRIPTION, example="There is no such thing.")
    ]


@message
class CommandFailed(Event):
    """The command could not be processed, and was stored as a dead letter.

    `code` is the kind of the dead letter. `command_id` is null if no id could be read.
    """

    command_id: CommandID | None  # type: ignore[assignment]  # wider than in other events
    command_type: CommandType
    code: Annotated[str, Meta(description=_ERROR_CODE_FIELD_DESCRIPTION, example="invalid")]
    reason: Annotated[
        str, Meta(description=_ERROR_REASON_FIELD_DESCRIPTION, example="value: Not a valid string.")
    ]


@message
class CancelCommand(Command):
    """Cancel a waiting command. This command is built in, and belongs to no aggregate."""

    cancels: Annotated[CommandID, Meta(description="The command_id of the waiting command.")]


@message
class CommandCancelled(Event):
    """A waiting command was cancelled, and counts as failed."""

    cancelled: Annotated[CommandID, Meta(description="The command_id of the cancelled command.")]


@message
class SendSnapshot(Command):
    """Send the present state of aggregates to the queue in `reply_to`, and nowhere else.

    It is for a subscriber that has missed events. Without `aggregates`, all kinds are sent.
    """

    aggregates: AggregateNames | None = None


@message
class SnapshotBegun(Event):
    """The request for a snapshot was accepted. The state of the aggregates follows."""

    aggregates: AggregateNames


@message
class Snapshot(Event):
    """The present state of one aggregate. For a removed aggregate, the state is omitted."""


@message
class SnapshotSent(Event):
    """The whole snapshot has been sent."""

    aggregates: Annotated[
        dict[str, int], Meta(description="The number of aggregates sent, for each kind.")
    ]
    skipped: Annotated[
        dict[str, int],
        Meta(description="The number of aggregates that could not be loaded, for each kind."),
    ] = field(default_factory=dict)
    skipped_ids: Annotated[
        dict[str, tuple[str, ...]],
        Meta(description="The ids of the first 100 skipped aggregates, for each kind."),
    ] = field(default_factory=dict)
