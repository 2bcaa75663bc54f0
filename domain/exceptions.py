"""The exceptions by which the domain rejects a well-formed command."""

from typing import ClassVar

from domain.ids import AggregateId


class DomainError(Exception):
    """The base class of rejections: a business rule does not allow the command.

    Raise a subclass in an aggregate or a command handler. The changes of the command are
    discarded, it is not retried, and its outcome is `CommandRejected`. The text of the exception
    is published as the `reason`. The first line of the subclass's docstring describes the code in
    the catalogue.

    Attributes:
        code: The published identifier of the rejection. Other programs rely on it.

    Example:
        ```python
        class InsufficientFunds(DomainError):
            '''The balance is lower than the amount.'''

            code = "insufficient-funds"
        ```
    """

    code: ClassVar[str] = "refused"


class NotFound(DomainError):
    """No aggregate has this id.

    `Repository.get` and `QueryHandler.get` raise it. Its code is `not-found`.

    Args:
        what: The name of the kind of aggregate, such as `account`.
        identity: The id that was not found.
    """

    code = "not-found"

    def __init__(self, what: str, identity: AggregateId) -> None:
        super().__init__(f"There is no {what} {identity}.")


class VersionConflict(DomainError):
    """The aggregate does not have the version that the sender expected."""

    code = "version-conflict"


class AlreadyExists(DomainError):
    """An aggregate with this id already exists.

    `Repository.require_new` raises it. Its code is `already-exists`.

    Args:
        what: The name of the kind of aggregate, such as `account`.
        identity: The id that is in use.
    """

    code = "already-exists"

    def __init__(self, what: str, identity: AggregateId) -> None:
        super().__init__(f"The {what} {identity} exists already.")
