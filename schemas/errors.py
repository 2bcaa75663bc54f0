"""The errors of invalid message bodies, and of schemas that are defined wrongly."""

from dataclasses import dataclass, field


class CatalogueError(Exception):
    """A project's schemas conflict with each other or with its classes. Raised at startup."""


class NotUpcast(Exception):
    """An upcaster returned content that the newer schema refuses. This is a bug in the project."""


@dataclass(eq=False, repr=False)
class Undecodable(Exception):
    """A message cannot be decoded into a command, and becomes a dead letter.

    Attributes:
        kind: The kind of the dead letter, such as `malformed` or `invalid`.
        reason: The explanation that is published to the sender.
        errors: The validation messages, by the path of the field.
        bug: The unexpected exception that decoding raised, if any. It is not published.
    """

    kind: str
    reason: str
    errors: dict[str, list[str]] = field(default_factory=dict)
    bug: BaseException | None = None

    def __str__(self) -> str:
        return self.reason


class UnknownFields(Undecodable):
    """A stored command has fields that this release does not know, and may not ignore."""


def json_nested_too_deeply_error() -> Undecodable:
    """Build the error for a JSON body whose nesting exceeds Python's recursion limit."""
    return Undecodable("malformed", "The body is nested too deeply.")
