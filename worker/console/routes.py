"""The console's routes, each with its handler and the roles that it requires."""

from collections.abc import Callable
from typing import NamedTuple

from starlette.responses import Response

from worker.console.pages import (
    aggregate,
    aggregate_list,
    audit,
    catalogue,
    command,
    dead_letters,
    events,
    letter_actions,
    login,
    operations,
    send,
    status,
    tasks,
    waiting,
    waiting_actions,
)
from worker.console.request import ConsoleRequest
from worker.console.tokens import (
    ROLE_PURGE,
    ROLE_READ,
    ROLE_REPLAY,
    ROLE_SEND,
    ROLE_VIEW_CATALOGUE,
    ROLE_VIEW_MESSAGE_BODIES,
)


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


DEAD_LETTER_SEARCH_FIELDS = ("text", "aggregate")

# Add a new page to the menu in templates/menu.html, to docs/reference/console-api.md, and to
# tests/extended/browser/test_console_page.py as well.
CONSOLE_HTTP_ROUTES = (
    ConsoleRoute("GET", "/login", (), login.log_in),
    ConsoleRoute("POST", "/login", (), login.log_in),
    ConsoleRoute("POST", "/logout", (), login.log_out),
    ConsoleRoute("GET", "/", (ROLE_READ,), status.show_overview),
    ConsoleRoute("GET", "/doctor", (ROLE_READ,), status.show_doctor_report, is_slow=True),
    ConsoleRoute("GET", "/processes", (ROLE_READ,), status.show_processes),
    ConsoleRoute("GET", "/handover", (ROLE_READ,), status.show_shift_handover, is_slow=True),
    ConsoleRoute("GET", "/command", (ROLE_READ,), command.show_command_status_page, is_slow=True),
    ConsoleRoute(
        "GET",
        "/groups",
        (ROLE_READ,),
        dead_letters.list_dead_letter_causes,
        DEAD_LETTER_SEARCH_FIELDS,
    ),
    ConsoleRoute("GET", "/groups/{id}", (ROLE_READ,), dead_letters.show_dead_letter_cause),
    ConsoleRoute("POST", "/groups/{id}", (ROLE_REPLAY,), dead_letters.set_cause_note_owner_or_hold),
    ConsoleRoute(
        "GET", "/letters", (ROLE_READ,), dead_letters.list_dead_letters, DEAD_LETTER_SEARCH_FIELDS
    ),
    ConsoleRoute(
        "GET",
        "/letters/chosen",
        (ROLE_READ,),
        letter_actions.show_replay_preview,
        DEAD_LETTER_SEARCH_FIELDS,
    ),
    ConsoleRoute(
        "GET",
        "/letters/export",
        (ROLE_READ, ROLE_VIEW_MESSAGE_BODIES),
        dead_letters.export_dead_letters,
        DEAD_LETTER_SEARCH_FIELDS,
    ),
    ConsoleRoute(
        "POST",
        "/letters/replay",
        (ROLE_REPLAY,),
        letter_actions.start_dead_letter_replay,
        DEAD_LETTER_SEARCH_FIELDS,
    ),
    ConsoleRoute(
        "POST",
        "/letters/purge",
        (ROLE_PURGE,),
        letter_actions.purge_dead_letters,
        DEAD_LETTER_SEARCH_FIELDS,
    ),
    ConsoleRoute("GET", "/letters/{id:int}", (ROLE_READ,), dead_letters.show_dead_letter),
    ConsoleRoute(
        "POST", "/letters/{id:int}/replay", (ROLE_REPLAY,), letter_actions.replay_one_dead_letter
    ),
    ConsoleRoute(
        "POST",
        "/letters/{id:int}/correct",
        (ROLE_REPLAY, ROLE_VIEW_MESSAGE_BODIES, ROLE_SEND),
        letter_actions.resend_edited_dead_letter,
    ),
    ConsoleRoute("GET", "/operations", (ROLE_READ,), operations.list_replays_and_snapshots),
    ConsoleRoute("GET", "/operations/{id:int}", (ROLE_READ,), operations.show_replay_or_snapshot),
    ConsoleRoute(
        "POST", "/operations/{id:int}/stop", (ROLE_REPLAY,), operations.stop_replay_or_snapshot
    ),
    ConsoleRoute(
        "POST",
        "/snapshots",
        (ROLE_REPLAY, ROLE_VIEW_MESSAGE_BODIES),
        operations.start_sending_state_snapshot,
    ),
    ConsoleRoute("GET", "/waiting", (ROLE_READ,), waiting.list_waiting_commands),
    ConsoleRoute(
        "GET", "/waiting/chosen", (ROLE_READ, ROLE_PURGE), waiting_actions.show_cancel_preview
    ),
    ConsoleRoute("POST", "/waiting/now", (ROLE_REPLAY,), waiting_actions.make_commands_due_now),
    ConsoleRoute("POST", "/waiting/move", (ROLE_REPLAY,), waiting_actions.reschedule_commands),
    ConsoleRoute("POST", "/waiting/cancel", (ROLE_PURGE,), waiting_actions.cancel_commands),
    ConsoleRoute("POST", "/tasks/pause", (ROLE_REPLAY,), tasks.pause_task_type),
    ConsoleRoute("POST", "/tasks/resume", (ROLE_REPLAY,), tasks.resume_task_type),
    ConsoleRoute("POST", "/tasks/retry", (ROLE_REPLAY,), waiting_actions.retry_failed_tasks),
    ConsoleRoute("GET", "/events", (ROLE_READ,), events.show_live_events, ("correlation",)),
    ConsoleRoute("GET", "/events/stream", (ROLE_READ,), events.stream_events, ("correlation",)),
    ConsoleRoute(
        "GET", "/aggregate", (ROLE_READ,), aggregate.show_aggregate, ("id",), is_slow=True
    ),
    ConsoleRoute(
        "GET",
        "/aggregates",
        (ROLE_READ, ROLE_VIEW_MESSAGE_BODIES),
        aggregate_list.show_aggregate_list,
        is_slow=True,
    ),
    ConsoleRoute("GET", "/send", (ROLE_READ,), send.show_send_form),
    ConsoleRoute("POST", "/send", (ROLE_SEND,), send.send_command),
    ConsoleRoute("GET", "/catalogue", (ROLE_VIEW_CATALOGUE,), catalogue.show_catalogue),
    ConsoleRoute("GET", "/catalogue.json", (ROLE_VIEW_CATALOGUE,), catalogue.show_catalogue_json),
    ConsoleRoute("GET", "/audit", (ROLE_READ,), audit.list_audit_entries),
)
