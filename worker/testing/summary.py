"""Shows warnings about a project's code in pytest's summary."""

import warnings
from collections.abc import Iterable

from worker.definition.advice import Advice


def show_warnings(advices: Iterable[Advice]) -> None:
    """Show warnings past the filters: with `-W error`, they would fail tests of code that runs."""
    for advice in advices:
        warnings.showwarning(UserWarning(str(advice)), UserWarning, "ddd-component", 0)
