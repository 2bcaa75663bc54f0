"""Progress of `dev`."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from threading import Event, Thread
from time import monotonic

from rich.console import Console
from rich.table import Table
from rich.text import Text

EVERY = 4.0  # seconds between two lines that say what is being done

console = Console(highlight=False, soft_wrap=True)


@contextmanager
def doing(console: Console, what: str) -> Iterator[Callable[[str], None]]:
    """Show what is being done, then one line that it is; yields what changes the text."""
    started, done = monotonic(), Event()

    def say(text: str) -> None:
        nonlocal what
        what = text
        status.update(f"{text} …")

    def tell() -> None:
        while not (console.is_terminal or done.is_set()):  # on which something could move
            console.print(f"[dim]{what} … {monotonic() - started:.0f} s[/]")
            done.wait(EVERY)

    with console.status(f"{what} …") as status:
        Thread(target=tell, daemon=True).start()
        try:
            yield say
        finally:
            done.set()
    line = Table.grid(expand=True)
    seconds = Text(f"{monotonic() - started:.1f} s", "dim", justify="right")
    line.add_row(Text.assemble(("✓ ", "green"), what), seconds)
    console.print(line)
