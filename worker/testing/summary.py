"""Shows warnings about a project's code in pytest's summary."""

import warnings


def show_warning(text: str) -> None:
    """Show a warning past the filters: with `-W error`, it would fail tests of code that runs."""
    warnings.showwarning(UserWarning(text), UserWarning, "ddd-component", 0)
