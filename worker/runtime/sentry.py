"""Wraps `sentry_sdk`: gives each command a scope, and keeps our secrets out of the reports.

Sentry is no dependency. Each function does nothing unless the project has imported it.
"""

import logging
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Any, NamedTuple
from uuid import UUID

from persistence.config.masking import map_json_strings, mask_secrets

if TYPE_CHECKING:
    from sentry_sdk import Scope
    from sentry_sdk.types import Event, Hint

FLUSH_SECONDS = 2.0

_OUR_PACKAGES = {"worker", "persistence"}
# These get our URLs and logins. Their variables may hold a password in pieces, in Base64 or in a
# URL that cannot be parsed, where no mask would find it.
_PACKAGES_WITH_SECRETS = {
    *_OUR_PACKAGES,
    *sys.stdlib_module_names,
    "alembic",
    "pika",
    "psycopg",
    "psycopg2",
    "sqlalchemy",
}
_NO_SCOPE = nullcontext()

_Processor = Callable[["Event", "Hint"], "Event | None"]


def _sdk() -> Any:
    """Return `sentry_sdk` if the project has imported it, or else None."""
    return sys.modules.get("sentry_sdk")


def _has_scopes() -> bool:
    """Tell whether the project has imported Sentry, in its version 2 or later."""
    return hasattr(_sdk(), "isolation_scope")


# Reports


def flush() -> None:
    """Let Sentry send what it holds. A process that has threads left runs no exit handler."""
    if sdk := _sdk():
        sdk.flush(FLUSH_SECONDS)


def log_handler() -> logging.Handler | None:
    """Return the handler that Sentry needs from its version 3 on. Before, it reads every logger."""
    sdk = _sdk()
    if sdk is None or sdk.VERSION.startswith(("0.", "1.", "2.")):
        return None
    return _event_handler()


@cache
def _event_handler() -> logging.Handler:
    from sentry_sdk.integrations.logging import EventHandler  # noqa: PLC0415 - no dependency

    return EventHandler(logging.ERROR)


# Scopes


class Scopes(NamedTuple):
    """What a command has told Sentry, such as its user, its tags and its breadcrumbs."""

    isolation: Scope
    current: Scope


class CommandScopes:
    """Gives each command an isolation scope, so that what it tells Sentry holds for no other."""

    def __init__(self) -> None:
        self._latest: dict[UUID | None, Scopes | None] = {}  # of one command at most

    def begin(self, command_id: UUID | None) -> AbstractContextManager[None]:
        """Enclose a command in a new scope."""
        return self._isolating(command_id) if _has_scopes() else _NO_SCOPE

    def resume(self, command_id: UUID | None) -> AbstractContextManager[None]:
        """Enclose a command in its scope again if it was the last to run, or else in a new one.

        If the database refuses a command's writes, a second transaction records the failure.
        """
        scopes = self._latest.get(command_id)
        return using(scopes) if scopes else self.begin(command_id)

    @contextmanager
    def _isolating(self, command_id: UUID | None) -> Iterator[None]:
        with _sdk().isolation_scope():
            self._latest = {command_id: current_scopes()}
            yield


def isolate() -> AbstractContextManager[object]:
    """Enclose a project's code in a new scope."""
    return _sdk().isolation_scope() if _has_scopes() else _NO_SCOPE


def current_scopes() -> Scopes | None:
    """Return the scopes of the running command, for a report that is made after its end."""
    if not _has_scopes():
        return None
    return Scopes(_sdk().get_isolation_scope(), _sdk().get_current_scope())


@contextmanager
def using(scopes: Scopes | None) -> Iterator[None]:
    """Enter the scopes of a command again. Without any, the present ones stay."""
    if scopes is None:
        yield
        return
    from sentry_sdk.scope import use_isolation_scope, use_scope  # noqa: PLC0415 - no dependency

    with use_isolation_scope(scopes.isolation), use_scope(scopes.current):
        yield


# Secrets


def hide_secrets() -> None:
    """Keep our secrets out of all reports of this process, also after a later `init`."""
    if _has_scopes():
        _add_processor(_wrap_before_send)


def hide_secrets_in_our_errors() -> None:
    """Keep our secrets out of the reports of another program, but only of errors that we raise."""
    if _has_scopes():
        _add_processor(_without_secrets_if_ours)


@cache  # Each is added once.
def _add_processor(processor: _Processor) -> None:
    from sentry_sdk.scope import add_global_event_processor  # noqa: PLC0415 - no dependency

    add_global_event_processor(processor)


@dataclass(frozen=True)
class _BeforeSend:
    """Removes the secrets from an event, and then calls the project's own `before_send`."""

    of_project: _Processor | None

    def __call__(self, event: Event, hint: Hint) -> Event | None:
        _remove_secrets(event)
        return self.of_project(event, hint) if self.of_project else event


def _wrap_before_send(event: Event, hint: Hint) -> Event:
    # Sentry attaches the stack of a message after all processors. Only `before_send` sees it.
    options = _sdk().get_client().options
    if not isinstance(options["before_send"], _BeforeSend):
        options["before_send"] = _BeforeSend(options["before_send"])
    return event


def _without_secrets_if_ours(event: Event, hint: Hint) -> Event:
    if any(_package_of(frame) in _OUR_PACKAGES for frame in _frames(event)):
        _remove_secrets(event)
    return event


def _remove_secrets(event: Event) -> None:
    """Drop the variables of our frames and the drivers'. Mask the others, and exceptions' texts."""
    for frame in _frames(event):
        if _package_of(frame) in _PACKAGES_WITH_SECRETS:
            frame.pop("vars", None)
        elif "vars" in frame:
            frame["vars"] = map_json_strings(frame["vars"], mask_secrets)
    for exception in _values(event, "exception"):
        if "value" in exception:
            exception["value"] = map_json_strings(exception["value"], mask_secrets)


def _frames(event: Event) -> Iterator[dict[str, Any]]:
    for owner in (*_values(event, "exception"), *_values(event, "threads")):
        stack = owner.get("stacktrace") or {}
        yield from stack.get("frames") or ()


def _values(event: Event, section_name: str) -> list[dict[str, Any]]:
    """Return the exceptions or the threads of an event. Sentry's protocol has two forms of them."""
    section: Any = event.get(section_name) or []
    return section if isinstance(section, list) else section.get("values") or []


def _package_of(frame: dict[str, Any]) -> str:
    module_name: str = frame.get("module") or ""
    return module_name.partition(".")[0]
