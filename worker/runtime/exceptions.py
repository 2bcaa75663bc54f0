"""The exceptions of the worker."""

from uuid import UUID

from domain.plain_errors import plain_error


class UserError(Exception):
    """An error that the user can fix. The message is a full sentence that says how."""


class SettingsError(UserError):
    """An environment variable has an invalid value. The message names the variable."""


class BrokerUnavailable(Exception):
    """The broker cannot be reached, or has closed the connection or a channel.

    Attributes:
        code: The AMQP reply code, if the broker sent one.
    """

    def __init__(self, reason: str, code: int | None = None) -> None:
        super().__init__(reason)
        self.code = code


class BrokerAlarm(BrokerUnavailable):
    """The broker blocks a connection that has published, because it lacks memory or disk space."""


class ManagementApiError(BrokerUnavailable):
    """A request to RabbitMQ's management API failed. `code` is the HTTP status, if there is one."""


class Unsendable(Exception):
    """A message cannot be encoded for AMQP, or makes the broker close the channel."""


class QueueMissing(UserError):
    """A command cannot be sent, because the command queue does not exist, or no shard takes it."""


class TopologyMismatch(UserError):
    """A queue or exchange already exists with other arguments. Retrying does not help."""


class NotReplayable(UserError):
    """A dead letter cannot be replayed. The message gives the reason."""


class ItemNotFound(UserError):
    """An item that the user asked for, such as a dead letter, does not exist."""


class InvalidInput(UserError):
    """The user's input is invalid. The message gives the reason."""


class Quit(Exception):
    """Wraps a `SystemExit` or a task cancellation from project code, to treat it as a failure."""

    def __init__(self, error: BaseException) -> None:
        super().__init__(type(plain_error(error)).__name__)
        self.__cause__ = error


def as_failure(error: BaseException) -> Exception:
    """Return an ordinary `Exception` for anything that a project's code has raised."""
    plain = plain_error(error)
    return (
        plain if isinstance(plain, Exception) else Quit(plain).with_traceback(plain.__traceback__)
    )


class StopRequested(Exception):
    """A wait was interrupted, because the process was asked to stop."""


class TaskTimeout(Exception):
    """An attempt of a task has exceeded the `timeout` of its handler class."""

    def __init__(self, seconds: float) -> None:
        super().__init__(f"The attempt timed out after {seconds:g} s.")


class GivenUp(Exception):
    """Stands for the cause of a dead letter that has no exception, such as repeated crashes."""


class LifespanFailed(Exception):
    """An attempt cannot begin, because entering the `lifespan` of its class has failed."""


class EventLoopBlocked(Exception):
    """The event loop of tasks stays blocked, so the process must exit.

    Attributes:
        task_id: The id of the task that blocks it, if that is known.
    """

    def __init__(self, seconds: float, task_id: UUID | None) -> None:
        super().__init__(f"The event loop of tasks has been blocked for {seconds:.0f} s.")
        self.task_id = task_id


class TaskThreadsStuck(Exception):
    """Threads of a task handler class stay beyond their timeout, so the process must exit."""


class LeaseLost(Exception):
    """A running task with an ordering key has been taken over, so the process must exit."""

    def __init__(self, task_id: UUID) -> None:
        super().__init__(
            f"The task {task_id} has been taken from this process, which still ran it."
        )
