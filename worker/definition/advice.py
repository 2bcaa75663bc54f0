"""`Advice`, a warning about code that runs, but not as its author expects."""

from collections.abc import Callable
from functools import wraps
from typing import NamedTuple, TypeVar

T = TypeVar("T")


class Advice(NamedTuple):
    """A problem in a project's code, and what to write instead. Both are whole sentences.

    `code` is the stable name of the problem in the doctor's findings.
    """

    code: str
    problem: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.problem} {self.remedy}"


def never_raising(check: Callable[[T], list[Advice]]) -> Callable[[T], list[Advice]]:
    """Turn the exception of a check into a warning, so that it stops no project that works."""

    @wraps(check)
    def guarded(subject: T) -> list[Advice]:
        try:
            return check(subject)
        except Exception as error:  # It inspects a project's objects, which can be anything.
            problem = f"A check of your code was skipped. {check.__name__} has raised {error!r}."
            remedy = "Report this as a bug. The component is not affected."
            return [Advice("check-skipped", problem, remedy)]

    return guarded
