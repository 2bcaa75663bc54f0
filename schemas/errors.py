"""The errors of invalid message bodies, and of schemas that are defined wrongly."""

import dataclasses


class CatalogueError(Exception):
    """The schemas do not fit each other or the domain: a mistake in the program, found at start."""


class NotUpcast(Exception):
    """What an upcaster made fits no schema: a mistake in the program, found with the command."""


@dataclasses.dataclass(eq=False, repr=False)
class Undecodable(Exception):
    """A body that is no command. `kind` is the dead letter's; `errors` names the fields.

    `reason` is public, `bug` is not: what the program raised where it could not even refuse.
    """

    kind: str
    reason: str
    errors: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    bug: Exception | None = None

    def __str__(self) -> str:
        return self.reason


def too_deep() -> Undecodable:
    """Return the fault of a body whose objects and lists are more than Python can follow."""
    return Undecodable("malformed", "The body is nested too deeply.")
