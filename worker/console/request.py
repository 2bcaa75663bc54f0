"""A request as the handlers of pages see it, and the answer: a page or JSON."""

import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, TypeVar

import click
from jinja2.filters import make_attrgetter
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request, empty_receive
from starlette.responses import RedirectResponse, Response
from starlette.types import Receive, Scope

from persistence.config.masking import without_secrets
from persistence.operations import audit
from persistence.operations.groups import Group
from worker.console.errors import Refusal, wrong_field
from worker.console.fields import _form_fields, _json_fields
from worker.console.roles import ALL, BODIES
from worker.console.state import AppState
from worker.console.templating import TEMPLATES, with_prefix
from worker.console.tokens import Token
from worker.doctor.findings import Finding
from worker.operations.actions import Actions, record_if_reachable
from worker.runtime.logs import log
from worker.runtime.showing import json_text

JSON = "application/json"
LARGEST = 2 * 2**20  # bytes of a request
LOGIN = 2**13  # bytes of one that needs no token
MOST = 20_000  # fields of a request
FEW = 10  # of one that needs no token
TYPED = 100  # letters or commands above which the number is typed
NUMBER = click.IntRange(0, 2**63 - 1)  # databases count so far

T = TypeVar("T")


class ConsoleRequest(Request):
    """A request with its user and its fields, whose names may come again."""

    def __init__(self, scope: Scope, receive: Receive = empty_receive) -> None:
        super().__init__(scope, receive)
        self.app_state: AppState = self.app.state.console
        # Behind a proxy that is not known as one, this is the address of the proxy.
        self.address = self.client.host if self.client else ""
        self.wants_json = JSON in self.headers.get("accept", "")
        self.wants_html = "text/html" in self.headers.get("accept", "")
        self.wrong: dict[str, str] = {}  # fields of the page's filter, and what is wrong with them

    @property
    def user(self) -> Token:
        """Who asks, as `Guard` has found; where it asks for no token, somebody without roles."""
        return self.scope.get("user") or Token(None, frozenset())

    @property
    def actor(self) -> str:
        return self.user.name or audit.user()

    @property
    def session_id(self) -> str:
        return self.cookies.get(self.app_state.console.cookie, "")

    @cached_property
    def fields(self) -> Sequence[tuple[str, str]]:
        """Those of the address; a POST has only those that `read_fields` finds in its body."""
        return () if self.method == "POST" else self.query_params.multi_items()

    async def read_fields(self, *, is_open: bool) -> None:
        """Read a form or a JSON body; `is_open`: the page needs no token. Raises `Refusal`."""
        body, declared = bytearray(), int(self.headers.get("content-length", 0))
        if is_open and "transfer-encoding" in self.headers:  # it costs the most to read
            raise Refusal(411, "Say how long it is, with Content-Length.")
        async for chunk in self.stream():
            body += chunk
            if max(declared, len(body)) > (LOGIN if is_open else LARGEST):
                raise Refusal(413, "That is too large.")
        is_json = self.headers.get("content-type", "").partition(";")[0].strip() == JSON
        read = _json_fields if is_json else _form_fields
        self.fields = await run_in_threadpool(read, bytes(body), FEW if is_open else MOST)

    def field(self, name: str) -> str | None:
        """Return a field; None where it is empty, as a form sends what nobody filled in."""
        return next((value for key, value in self.fields if key == name and value), None)

    def parse_all(self, name: str, kind: click.ParamType[T]) -> list[T]:
        """Return the fields of a name, each read as the command line reads its options."""
        try:
            return [kind.convert(v, None, None) for key, v in self.fields if key == name and v]
        except click.UsageError as error:
            raise wrong_field(name, str(error)) from error

    def parse(self, name: str, kind: click.ParamType[T]) -> T | None:
        return next(iter(self.parse_all(name, kind)), None)

    def parse_filter(self, name: str, kind: click.ParamType[T]) -> T | None:
        """Return a field of the page's own filter, which shows beside it what is wrong."""
        try:
            return self.parse(name, kind)
        except Refusal as error:
            if self.wants_json:
                raise
            self.wrong[name] = " ".join(error.errors[name])
            return None

    def number(self, name: str, least: int = 0) -> int | None:
        return self.parse(name, click.IntRange(least, NUMBER.max))

    def id(self) -> int:
        number: int = self.path_params["id"]
        if number >= 2**63 - 1:
            raise Refusal(404, "There is nothing of this number.")
        return number

    def may(self, role: str) -> bool:
        return role in self.user.roles

    def require(self, *roles: str) -> None:
        """Refuse a user without all of these roles, and fields that no database can look for."""
        for role in roles:
            if not self.may(role):
                raise Refusal(403, f"This needs the role {role}, which {self.actor} does not have.")
        if any(re.search("[\0\ud800-\udfff]", value) for _, value in self.fields):
            raise Refusal(422, "No database keeps such characters.")

    def require_count(self, count: int, first: int | None = None) -> None:
        """Refuse unless the user knows the `count`; only the `first` so many are touched."""
        if self.number("count") != count:
            raise Refusal(409, f"It is about {count} by now: look at them again.")
        touched = min(count, first or count)
        if touched > TYPED and self.number("typed") not in (touched, count):
            raise wrong_field("typed", f"Enter the number {touched} to confirm.", 409)

    def actions(self) -> Actions:
        """Return what the user can do, each step with their name in the audit."""
        return Actions(self.app_state.component, self.actor, self.app_state.reader)

    def record_look(self, **what: object) -> None:
        """Write to audit and log whose bodies the user sees: once for a page that renews itself."""
        if not (self.may(BODIES) and all(what.values()) and not self.wrong):
            return
        if self.app_state.is_new_look(self.actor, str(self.url)):
            self.log_look(**what)
            parameters = {"page": self.url.path, **what}
            record_if_reachable(self.app_state.settings, audit.READ, parameters, self.actor)

    def log_look(self, **what: object) -> None:
        log.info("bodies were read", visitor=self.actor, path=self.url.path, **what)

    # What senders wrote is only for users with the role bodies.

    def reason(self, reason: str | None, kind: str = "failed") -> str:
        """Return why something failed: without the role bodies, the class of an exception alone.

        `kind`: of the dead letter; only where a handler failed, the reason begins with a class.
        """
        if self.may(BODIES):
            return without_secrets(reason or "")
        exception = re.match(r"([A-Za-z_]\w*): ", reason or "") if kind == "failed" else None
        return exception[1] if exception else ""

    def cause(self, group: Group) -> Group:
        return replace(group, reason=self.reason(group.reason, group.kind))

    def outline(self, sentence: str) -> str:
        """Return a sentence; without the role bodies, without what stands behind its colon."""
        return sentence if self.may(BODIES) else sentence.partition(":")[0]

    def finding(self, finding: Finding) -> dict[str, str]:
        texts = finding.told(bodies=self.may(BODIES))
        return {name: without_secrets(text) for name, text in texts.items()}

    def page(
        self, read: Callable[[int, int | None], Sequence[T]], size: int, border: str = "before"
    ) -> tuple[Sequence[T], bool]:
        """Return so many of what comes `before` an id, or after it, and whether there are more."""
        rows = read(size + 1, self.number(border, least=1))
        return rows[:size], len(rows) > size

    def in_order(self, rows: Sequence[T], *columns: str) -> Sequence[T]:
        """Return the rows of a page by the column that `sort` names, with `-` the other way."""
        if not (sort := self.field("sort")):
            return rows
        if (column := sort.removeprefix("-")) not in columns:
            raise Refusal(422, f"Sort by one of these: {', '.join(columns)}.")
        cell = make_attrgetter(TEMPLATES, column)
        return sorted(rows, key=lambda row: (cell(row) is None, cell(row)), reverse=sort != column)

    def answer(
        self, template: str, content: dict[str, Any], status: int = 200, **besides: Any
    ) -> Response:
        """Return the content as a page or as JSON; `besides`: what only the page needs."""
        if self.wants_json:
            return Response(json_text(content, indent=2), status, media_type=JSON)
        may = {role: self.may(role) for role in ALL}
        values = {"request": self, "may": may, "typed": TYPED, **besides, **content}
        page = TEMPLATES.get_template(template).render(values)
        page = with_prefix(self.app_state.console.path, page)
        return Response(page, 422 if self.wrong else status, media_type="text/html")

    def done(self, place: str, **content: Any) -> Response:
        """Lead on to a page, or tell as JSON what was done."""
        if self.wants_json:
            return Response(json_text(content, indent=2), media_type=JSON)
        return RedirectResponse(place, 303)
