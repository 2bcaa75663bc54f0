"""Files by which a test counts and stops the calls of a callback, whatever the database undoes."""

from pathlib import Path
from time import sleep


class Traces:
    """A test and the processes of its component each have one, for the same folder."""

    def __init__(self, folder: Path | str) -> None:
        self._folder = Path(folder)

    def note(self, subject: str, value: object) -> None:
        with (self._folder / subject).open("a") as file:
            file.write(f"{value}\n")

    def read(self, subject: str) -> list[str]:
        file = self._folder / subject
        return file.read_text().splitlines() if file.exists() else []

    def close_gate(self, gate: str) -> None:
        (self._folder / f"closed {gate}").touch()

    def open_gate(self, gate: str) -> None:
        (self._folder / f"closed {gate}").unlink()

    def is_closed(self, gate: str) -> bool:
        return (self._folder / f"closed {gate}").exists()

    def pass_gate(self, gate: str) -> None:
        """Wait while a gate is closed."""
        if self.is_closed(gate):
            self.note("gates", gate)
        while self.is_closed(gate):
            sleep(0.02)

    def has_reached(self, gate: str) -> bool:
        return gate in self.read("gates")
