"""Lets a `SET LOCAL` hold only for the code's own transaction, and not for the whole real one."""

from collections.abc import Iterable, Mapping

from persistence.held.connection import HeldConnection


class LocalSettings:
    """The settings that one transaction of the code has changed for itself."""

    def __init__(self, connection: HeldConnection) -> None:
        self._connection = connection
        self._outer_values: dict[str, str | None] = {}
        self._own_values: dict[str, str | None] = {}

    @property
    def has_builtin(self) -> bool:
        """Whether one of them is PostgreSQL's own. Those of an application have a dot."""
        return any("." not in name for name in self._outer_values)

    def add(self, names: Iterable[str]) -> None:
        """Remember the values of settings that the next statement changes."""
        for name in names:
            if name not in self._outer_values:
                self._outer_values[name] = self._read(name)

    def suspend(self) -> None:
        """Give way to another transaction, until `resume`."""
        self._own_values = {name: self._read(name) for name in self._outer_values}
        self.end()

    def resume(self) -> None:
        self._write(self._own_values)

    def end(self) -> None:
        self._write(dict(reversed(self._outer_values.items())))

    def _read(self, name: str) -> str | None:
        # SET TRANSACTION may follow a SHOW, but no query. SHOW fails for a name that is new.
        sql = f"SELECT current_setting('{name}', true)" if "." in name else f"SHOW {name}"
        value: str | None = self._connection.run(sql)[0]
        return value

    def _write(self, values: Mapping[str, str | None]) -> None:
        if values:
            calls = ", ".join(["set_config(%s, %s, true)"] * len(values))
            self._connection.run(
                f"SELECT {calls}", [part for pair in values.items() for part in pair]
            )
