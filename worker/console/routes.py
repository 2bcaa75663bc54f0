"""The console's routes, each with its handler and the roles that it requires."""

from collections.abc import Callable
from typing import NamedTuple

from starlette.responses import Response

from worker.console.pages import (
    aggregate,
    audit,
    catalogue,
    causes,
    command,
    dead_letters,
    events,
    letter_actions,
    login,
    operations,
    send,
    status,
    waiting,
)
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES, CATALOGUE, PURGE, READ, REPLAY, SEND


class ConsoleRoute(NamedTuple):
    """One HTTP method and path of the console, with its handler and its access rules.

    Attributes:
        roles: The user needs all of these roles. A route without roles needs no token.
        search_fields: The request fields that search message bodies. A request that uses one
            also needs the role `bodies`, and counts as slow.
        is_slow: Whether every request counts as slow. Only a few slow requests run at a time.
    """

    method: str
    path: str
    roles: tuple[str, ...]
    handler: Callable[[ConsoleRequest], Response]
    search_fields: tuple[str, ...] = ()
    is_slow: bool = False


LETTER_SEARCH_FIELDS = ("text", "aggregate")

# Add a new page to the menu in templates/macros.html, to docs/console.md, and to
# tests/integration/test_console_page.py as well.
ROUTES = (
    ConsoleRoute("GET", "/login", (), login.log_in),
    ConsoleRoute("POST", "/login", (), login.log_in),
    ConsoleRoute("POST", "/logout", (), login.log_out),
    ConsoleRoute("GET", "/", (READ,), status.show_overview),
    ConsoleRoute("GET", "/doctor", (READ,), status.show_doctor_report, is_slow=True),
    ConsoleRoute("GET", "/processes", (READ,), status.show_processes),
    ConsoleRoute("GET", "/handover", (READ,), status.show_shift_handover, is_slow=True),
    ConsoleRoute("GET", "/command", (READ,), command.show_command, is_slow=True),
    ConsoleRoute("GET", "/groups", (READ,), causes.list_causes, LETTER_SEARCH_FIELDS),
    ConsoleRoute("GET", "/groups/{id}", (READ,), causes.show_cause),
    ConsoleRoute("POST", "/groups/{id}", (REPLAY,), causes.annotate_cause),
    ConsoleRoute("GET", "/letters", (READ,), dead_letters.list_letters, LETTER_SEARCH_FIELDS),
    ConsoleRoute(
        "GET", "/letters/chosen", (READ,), letter_actions.show_replay_preview, LETTER_SEARCH_FIELDS
    ),
    ConsoleRoute(
        "GET", "/letters/export", (READ, BODIES), dead_letters.export_letters, LETTER_SEARCH_FIELDS
    ),
    ConsoleRoute(
        "POST", "/letters/replay", (REPLAY,), letter_actions.replay_letters, LETTER_SEARCH_FIELDS
    ),
    ConsoleRoute(
        "POST", "/letters/purge", (PURGE,), letter_actions.purge_letters, LETTER_SEARCH_FIELDS
    ),
    ConsoleRoute("GET", "/letters/{id:int}", (READ,), dead_letters.show_letter),
    ConsoleRoute("POST", "/letters/{id:int}/replay", (REPLAY,), letter_actions.replay_one_letter),
    ConsoleRoute(
        "POST", "/letters/{id:int}/correct", (REPLAY, BODIES, SEND), letter_actions.correct_letter
    ),
    ConsoleRoute("GET", "/operations", (READ,), operations.list_operations),
    ConsoleRoute("GET", "/operations/{id:int}", (READ,), operations.show_operation),
    ConsoleRoute("POST", "/operations/{id:int}/stop", (REPLAY,), operations.stop_operation),
    ConsoleRoute("POST", "/snapshots", (REPLAY, BODIES), operations.start_snapshot),
    ConsoleRoute("GET", "/waiting", (READ,), waiting.list_waiting_commands),
    ConsoleRoute("POST", "/waiting/now", (REPLAY,), waiting.make_commands_due_now),
    ConsoleRoute("POST", "/waiting/move", (REPLAY,), waiting.reschedule_commands),
    ConsoleRoute("POST", "/waiting/cancel", (PURGE,), waiting.cancel_commands),
    ConsoleRoute("GET", "/events", (READ,), events.show_live_events, ("correlation",)),
    ConsoleRoute("GET", "/events/stream", (READ,), events.stream_events, ("correlation",)),
    ConsoleRoute("GET", "/aggregate", (READ,), aggregate.show_aggregate, ("id",)),
    ConsoleRoute("GET", "/send", (READ,), send.show_send_form),
    ConsoleRoute("POST", "/send", (SEND,), send.send_command),
    ConsoleRoute("GET", "/catalogue", (CATALOGUE,), catalogue.show_catalogue),
    ConsoleRoute("GET", "/catalogue.json", (CATALOGUE,), catalogue.show_catalogue_json),
    ConsoleRoute("GET", "/audit", (READ,), audit.list_audit_entries),
)
