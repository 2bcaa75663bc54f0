"""The table of addresses, its documentation, and what the console does are the same."""

import json
import re
from collections.abc import Iterator
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.operations.audit import audit
from tests.support.component import rows
from tests.support.console import TestClient, console, store_dead_letter, wrong
from tests.support.console_data import create_waiting_command
from tests.support.messages import CREATE, update
from tests.support.project import ROOT
from tests.support.replay_scenario import ReplayScenario
from tests.support.retrying import turn_into_failed_tasks
from worker.console.routes import CONSOLE_HTTP_ROUTES, ConsoleRoute
from worker.console.tokens import ALL_ROLES, ROLE_VIEW_MESSAGE_BODIES, ConsoleAccessToken

IDS = {"{id:int}": "1", "{id}": "x"}
NONE = "\N{EN DASH}"
STREAM = "/events/stream"  # never ends for who may see it: see test_visitors
# What leaves a row in the audit, by path, and the action that the row names.
ACTIONS = {
    "/groups/{id}": "dead group",
    "/letters/export": "dead export",
    "/letters/{id:int}/replay": "dead replay",
    "/letters/{id:int}/correct": "dead replay",
    "/letters/replay": "dead replay",
    "/letters/purge": "dead purge",
    "/operations/{id:int}/stop": "dead replay stop",
    "/snapshots": "snapshot",
    "/waiting/now": "waiting now",
    "/waiting/move": "waiting move",
    "/waiting/cancel": "waiting cancel",
    "/tasks/pause": "pause",
    "/tasks/resume": "resume",
    "/tasks/retry": "waiting now",
    "/send": "send",
}
CASES = [pytest.param(page, id=f"{page.method} {page.path}") for page in CONSOLE_HTTP_ROUTES]


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    tokens = [
        ConsoleAccessToken("all", ALL_ROLES, secret_of(ALL_ROLES)),
        ConsoleAccessToken("none", frozenset(), secret_of(())),
    ]
    for roles in {
        needed(page, name) for page in CONSOLE_HTTP_ROUTES for name in ("", *page.search_fields)
    }:
        tokens.append(ConsoleAccessToken("exactly", frozenset(roles), secret_of(roles)))
        tokens += [
            ConsoleAccessToken("lacks", ALL_ROLES - {role}, secret_of(ALL_ROLES - {role}))
            for role in roles
        ]
    with console(sqlite, *tokens) as client:
        yield client


def needed(page: ConsoleRoute, search: str) -> frozenset[str]:
    return frozenset(page.roles) | ({ROLE_VIEW_MESSAGE_BODIES} if search else set())


def secret_of(roles: Any) -> str:
    return f"token-of-{'-'.join(sorted(roles)) or 'nobody-at-all'}"


def ask(client: TestClient, page: ConsoleRoute, roles: Any, search: str = "") -> int:
    path = re.sub(r"\{.*?\}", lambda found: IDS[found[0]], page.path)
    headers = {} if roles is None else {"authorization": f"Bearer {secret_of(roles)}"}
    given = {search: "6f1c2d3e-0000-4000-8000-000000000001"} if search else {}
    where = "params" if page.method == "GET" else "data"
    answer = client.request(page.method, path, headers=headers, **{where: given})
    return int(answer.status_code)


@pytest.mark.parametrize("page", CASES)
def test_each_page_needs_all_of_its_roles_and_no_others(page, client):
    if not page.roles:
        assert ask(client, page, None) not in (401, 404)
        return
    assert ask(client, page, None) == 401
    assert ask(client, page, ()) == 403
    for search in ("", *page.search_fields):
        roles = needed(page, search)
        for role in roles:
            assert ask(client, page, ALL_ROLES - {role}, search) == 403
        if page.path != STREAM:
            assert ask(client, page, roles, search) not in (401, 403, 405)


def test_the_documentation_has_each_page_with_its_roles_and_its_action():
    text = (ROOT / "docs" / "reference" / "console-api.md").read_text()
    lines = text.partition("| Request | Roles |")[2].partition("\n\n")[0].splitlines()[2:]
    told = {tuple(cell.strip() for cell in line.split("|")[1:4]) for line in lines}
    assert told == {(f"`{name(page)}`", roles(page), action(page)) for page in CONSOLE_HTTP_ROUTES}
    assert len(lines) == len(CONSOLE_HTTP_ROUTES)


def name(page: ConsoleRoute) -> str:
    return f"{page.method} {re.sub(r'{.*?}', 'ID', page.path)}"


def roles(page: ConsoleRoute) -> str:
    all = ", ".join(f"`{role}`" for role in page.roles) or NONE
    if not page.search_fields or ROLE_VIEW_MESSAGE_BODIES in page.roles:
        return all
    return f"{all}; `bodies` with {', '.join(f'`{field}`' for field in page.search_fields)}"


def action(page: ConsoleRoute) -> str:
    acts = page.method == "POST" or page.path == "/letters/export"
    return f"`{ACTIONS[page.path]}`" if acts and page.path in ACTIONS else NONE


def test_each_action_leaves_the_row_that_the_table_tells(sqlite: Database):
    scenario = ReplayScenario(sqlite)
    first, second, third = scenario.failed(3)
    last = store_dead_letter(sqlite, wrong())
    create_waiting_command(sqlite)
    turn_into_failed_tasks(sqlite, "task.Charge")
    waiting = create_waiting_command(sqlite)
    corrected = json.dumps(update(uuid4(), "x"))
    with console(sqlite) as client:
        group = client.get("/groups?kind=invalid").json()["groups"][0]["id"]
        fields: dict[str, tuple[str, dict[str, Any]]] = {
            "/groups/{id}": (f"/groups/{group}", {"note": "known"}),
            "/letters/export": ("/letters/export", {}),
            "/letters/{id:int}/replay": (f"/letters/{first}/replay", {}),
            "/letters/{id:int}/correct": (f"/letters/{last}/correct", {"body": corrected}),
            "/letters/replay": ("/letters/replay", {"id": second, "count": 1}),
            "/letters/purge": ("/letters/purge", {"id": third, "up_to": last, "count": 1}),
            "/operations/{id:int}/stop": ("/operations/3/stop", {}),
            "/snapshots": ("/snapshots", {"queue": "shop.events"}),
            "/waiting/now": ("/waiting/now", {"id": str(waiting)}),
            "/waiting/move": ("/waiting/move", {"id": str(waiting), "to": "1h"}),
            "/waiting/cancel": ("/waiting/cancel", {"id": str(waiting)}),
            "/tasks/pause": ("/tasks/pause", {"type": "task.Charge"}),
            "/tasks/resume": ("/tasks/resume", {"type": "task.Charge"}),
            "/tasks/retry": ("/tasks/retry", {"type": "task.Charge"}),
            "/send": ("/send", {"type": CREATE, "body": "{}"}),
        }
        assert fields.keys() == ACTIONS.keys()
        for path, (address, given) in fields.items():
            before = len(rows(sqlite, audit))
            method = "GET" if path == "/letters/export" else "POST"
            client.request(method, address, **({"data": given} if given else {}))
            (entry,) = rows(sqlite, audit)[before:]
            assert entry["action"] == ACTIONS[path]
