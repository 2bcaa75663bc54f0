"""`Advice`, a warning about code that runs, but not as its author expects."""

from typing import NamedTuple


class Advice(NamedTuple):
    """A problem in a project's code, and what to write instead. Both are whole sentences.

    `code` is the stable name of the problem in the doctor's findings.
    """

    code: str
    problem: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.problem} {self.remedy}"
