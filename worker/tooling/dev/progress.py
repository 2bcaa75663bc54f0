"""Shows the progress of slow steps, such as starting a broker."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from threading import Event, Thread
from time import monotonic

from rich.console import Console
from rich.table import Table
from rich.text import Text

PROGRESS_LINE_INTERVAL_SECONDS = 4.0

dev_terminal_output = Console(highlight=False, soft_wrap=True)


@contextmanager
def show_progress_spinner(console: Console, description: str) -> Iterator[Callable[[str], None]]:
    """Show a spinner while the block runs, and a check mark with the duration if it succeeds.

    If the console is not a terminal, a line is printed every few seconds instead of the spinner.

    Yields:
        A function that replaces the description of the step.
    """
    started_at = monotonic()
    finished = Event()

    def set_description(text: str) -> None:
        nonlocal description
        description = text
        spinner.update(f"{text} …")

    def print_progress_lines() -> None:
        while not console.is_terminal and not finished.is_set():
            console.print(f"[dim]{description} … {monotonic() - started_at:.0f} s[/]")
            finished.wait(PROGRESS_LINE_INTERVAL_SECONDS)

    with console.status(f"{description} …") as spinner:
        Thread(target=print_progress_lines, daemon=True).start()
        try:
            yield set_description
        finally:
            finished.set()
    duration = Text(f"{monotonic() - started_at:.1f} s", "dim", justify="right")
    line = Table.grid(expand=True)
    line.add_row(Text.assemble(("✓ ", "green"), description), duration)
    console.print(line)
