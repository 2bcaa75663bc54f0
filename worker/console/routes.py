"""The table of routes."""

from collections.abc import Callable
from typing import NamedTuple

from starlette.responses import Response

from worker.console import roles as roles_pages
from worker.console.pages import aggregate as aggregate_pages
from worker.console.pages import audit as audit_pages
from worker.console.pages import catalogue as catalogue_pages
from worker.console.pages import causes as causes_pages
from worker.console.pages import command as command_pages
from worker.console.pages import dead_letters as dead_letters_pages
from worker.console.pages import events as events_pages
from worker.console.pages import letter_actions as letter_actions_pages
from worker.console.pages import login as login_pages
from worker.console.pages import operations as operations_pages
from worker.console.pages import send as send_pages
from worker.console.pages import status as status_pages
from worker.console.pages import waiting as waiting_pages
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES, PURGE, READ, REPLAY, SEND


class Page(NamedTuple):
    """What one address does, and who may ask for it.

    `roles`: all of them are needed; with none it is for everybody. `searches`: fields that look
    into bodies, which needs the role bodies, too. `is_slow`: a few at a time, like such searches.
    """

    method: str
    path: str
    roles: tuple[str, ...]
    handler: Callable[[ConsoleRequest], Response]
    searches: tuple[str, ...] = ()
    is_slow: bool = False


IN_BODIES = ("text", "aggregate")
# A new page also belongs in the menu (parts.html), in docs/console.md and in test_console_page.py.
PAGES = (
    Page("GET", "/login", (), login_pages.login),
    Page("POST", "/login", (), login_pages.login),
    Page("POST", "/logout", (), login_pages.logout),
    Page("GET", "/", (READ,), status_pages.overview),
    Page("GET", "/doctor", (READ,), status_pages.doctor, is_slow=True),
    Page("GET", "/processes", (READ,), status_pages.processes),
    Page("GET", "/handover", (READ,), status_pages.handover, is_slow=True),
    Page("GET", "/command", (READ,), command_pages.command, is_slow=True),
    Page("GET", "/groups", (READ,), causes_pages.groups, IN_BODIES),
    Page("GET", "/groups/{id}", (READ,), causes_pages.cause),
    Page("POST", "/groups/{id}", (REPLAY,), causes_pages.annotate),
    Page("GET", "/letters", (READ,), dead_letters_pages.letters, IN_BODIES),
    Page("GET", "/letters/chosen", (READ,), letter_actions_pages.choice, IN_BODIES),
    Page("GET", "/letters/export", (READ, BODIES), dead_letters_pages.export, IN_BODIES),
    Page("POST", "/letters/replay", (REPLAY,), letter_actions_pages.replay, IN_BODIES),
    Page("POST", "/letters/purge", (PURGE,), letter_actions_pages.purge, IN_BODIES),
    Page("GET", "/letters/{id:int}", (READ,), dead_letters_pages.letter),
    Page("POST", "/letters/{id:int}/replay", (REPLAY,), letter_actions_pages.replay_letter),
    Page("POST", "/letters/{id:int}/correct", (REPLAY, BODIES, SEND), letter_actions_pages.correct),
    Page("GET", "/operations", (READ,), operations_pages.operations),
    Page("GET", "/operations/{id:int}", (READ,), operations_pages.operation),
    Page("POST", "/operations/{id:int}/stop", (REPLAY,), operations_pages.stop),
    Page("POST", "/snapshots", (REPLAY, BODIES), operations_pages.snapshot),
    Page("GET", "/waiting", (READ,), waiting_pages.waiting),
    Page("POST", "/waiting/now", (REPLAY,), waiting_pages.hurry),
    Page("POST", "/waiting/move", (REPLAY,), waiting_pages.move),
    Page("POST", "/waiting/cancel", (PURGE,), waiting_pages.cancel),
    Page("GET", "/events", (READ,), events_pages.events, ("correlation",)),
    Page("GET", "/events/stream", (READ,), events_pages.stream, ("correlation",)),
    Page("GET", "/aggregate", (READ,), aggregate_pages.aggregate, ("id",)),
    Page("GET", "/send", (READ,), send_pages.form),
    Page("POST", "/send", (SEND,), send_pages.send),
    Page("GET", "/catalogue", (roles_pages.CATALOGUE,), catalogue_pages.catalogue),
    Page("GET", "/catalogue.json", (roles_pages.CATALOGUE,), catalogue_pages.document),
    Page("GET", "/audit", (READ,), audit_pages.audit),
)
