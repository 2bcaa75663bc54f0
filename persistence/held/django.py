"""Leads a thread's connection of Django to the held one. Django is no dependency."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, NoReturn

from persistence.engine.attendant import Watch
from persistence.engine.commit_guard import replacing_attributes
from persistence.engine.database import Database
from persistence.engine.errors import NotReproducible, UnsuitableDatabase
from persistence.held.examination import Terms
from persistence.held.hold import Hold
from persistence.held.hook_values import HookValues
from persistence.held.stand_ins import AutocommitStandIn

_LATE_HOOK_MESSAGE = (
    "After a commit, the code changes {}, which a hook of `on_commit` can see. But that hook is"
    " called only when the code has returned. Give it plain values, as in"
    " `partial(announce, order.id, order.status)`, or put all these writes into one `atomic`."
)


def is_django_connection(source: object) -> bool:
    """Tell whether an object is `django.db.connection`, or one of `django.db.connections`."""
    # `django.db.connection` is a proxy, so its class tells nothing.
    return "django.db" in sys.modules and hasattr(source, "in_atomic_block")


def pool_of_django(source: Any) -> Any:
    """Return the pool of psycopg from which a connection of Django comes, or None."""
    return getattr(source, "pool", None)


class DjangoHold(Hold):
    """Holds the connection that Django has for this thread."""

    serves_repositories = False

    def __init__(self, database: Database, watch: Watch, terms: Terms, source: Any) -> None:
        super().__init__(database, watch, terms)
        self._wrapper = sys.modules["django.db"].connections[source.alias]
        self.django_alias = source.alias
        self._driver: Any = None
        self._is_close_due = False
        self._hook_values: list[HookValues] = []

    @property
    def session(self) -> NoReturn:
        raise AttributeError("A service whose `database` is Django's has no session: use its ORM.")

    @property
    def dialect_name(self) -> str:
        return str(self._wrapper.vendor)

    @contextmanager
    def leading(self) -> Iterator[None]:
        wrapper = self._wrapper
        if wrapper.in_atomic_block:
            raise UnsuitableDatabase(
                "Django's connection is inside `atomic`, so a command could not commit.",
                "In a test, use the fixture `transactional_db` instead of `db`.",
            )
        self._driver = wrapper.connection
        wrapper.connection = None  # So Django calls `connect` at its first use.
        methods = {"connect": self._connect, "close": self._close, "on_commit": self._on_commit}
        try:
            with replacing_attributes(wrapper, methods):
                yield
        finally:
            wrapper.connection = self._driver
            self._leave_blocks()
            if self._is_close_due:
                wrapper.close()

    def end_code(self) -> None:
        super().end_code()
        for values in self._hook_values:
            if name := values.find_change():
                self.connection.end_with(NotReproducible(_LATE_HOOK_MESSAGE.format(name)))

    def close(self) -> None:
        if pool_of_django(self._wrapper):  # Another lane may need that connection.
            self._wrapper.close()

    def take_connection(self) -> Any:
        wrapper = self._wrapper
        if self._driver is None:
            try:
                type(wrapper).connect(wrapper)
            finally:
                self._driver = wrapper.connection
                wrapper.connection = None
        if self.dialect_name == "postgresql":
            self._is_close_due = True  # if the next statement raises
            self._driver.autocommit = False
            self._is_close_due = False
        return self._driver

    def give_back(self, *, is_spoilt: bool) -> None:
        self._is_close_due |= is_spoilt
        if self.dialect_name == "postgresql" and not is_spoilt:
            self._driver.autocommit = self._wrapper.settings_dict["AUTOCOMMIT"]

    def _connect(self) -> None:
        self.connection.open()
        wrapper = self._wrapper
        wrapper.connection = AutocommitStandIn(
            self.connection, self.transactions, wrapper.autocommit
        )

    def _close(self) -> None:
        """Undo the code's open transaction now, and close the connection after the command."""
        wrapper = self._wrapper
        self._is_close_due = True
        wrapper.run_on_commit = []
        wrapper.needs_rollback |= wrapper.in_atomic_block
        if wrapper.connection is not None:
            wrapper.connection.rollback()

    def _on_commit(self, func: Callable[[], object], robust: bool = False) -> None:
        if not callable(func):
            raise TypeError("on_commit() takes a function.")
        type(self._wrapper).on_commit(self._wrapper, partial(self._postpone, func))

    def _postpone(self, function: Callable[[], object]) -> None:
        self.hooks.append(function)
        self._hook_values.append(HookValues(function))

    def _leave_blocks(self) -> None:
        """Have Django connect anew, if the code has not ended its transaction."""
        wrapper = self._wrapper
        is_usual = wrapper.autocommit == wrapper.settings_dict["AUTOCOMMIT"]
        if wrapper.connection is not None and (wrapper.in_atomic_block or not is_usual):
            wrapper.in_atomic_block = False
            self._is_close_due = True
