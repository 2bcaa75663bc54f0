"""The request object that the console's handlers receive."""

import re
from collections.abc import Callable, Sequence
from functools import cached_property
from hashlib import sha256
from typing import Any, TypeVar
from urllib.parse import parse_qsl
from uuid import UUID

import click
from jinja2.filters import make_attrgetter
from starlette.concurrency import run_in_threadpool
from starlette.datastructures import URL
from starlette.requests import Request, empty_receive
from starlette.responses import RedirectResponse, Response
from starlette.types import Receive, Scope

from persistence.operations import audit
from schemas.json_body import parse_json_body
from worker.console.errors import RequestError, invalid_field_error
from worker.console.redaction import Redactor
from worker.console.state import ConsoleState
from worker.console.submissions import FORM_ID_FIELD, REPORT_FIELD
from worker.console.templating import JINJA_ENVIRONMENT, add_proxy_prefix_to_links
from worker.console.tokens import ALL_ROLES, ROLE_VIEW_MESSAGE_BODIES, ConsoleAccessToken
from worker.operations.actions import OperatorActions, audit_if_database_reachable
from worker.runtime.logs.logger import log
from worker.runtime.showing import json_text

JSON_MEDIA_TYPE = "application/json"
MAX_REQUEST_BYTES = 2 * 2**20
MAX_REQUEST_FIELDS = 20_000
# The limits for requests that need no token, such as a login.
MAX_ANONYMOUS_REQUEST_BYTES = 2**13
MAX_ANONYMOUS_REQUEST_FIELDS = 10
# To change more dead letters or commands than this at once, the user must type their number.
BULK_SIZE_NEEDING_TYPED_CONFIRMATION = 100
MAX_DATABASE_INTEGER = 2**63 - 1

T = TypeVar("T")


class ConsoleRequest(Request):
    """A Starlette request with the console's user, parsed fields, and helpers for the response.

    Attributes:
        app_state: The objects that all requests share.
        client_address: The client's IP address. Behind an untrusted proxy, it is the proxy's.
        filter_errors: The error messages for the page's filter form, by field name.
    """

    def __init__(self, scope: Scope, receive: Receive = empty_receive) -> None:
        super().__init__(scope, receive)
        self.app_state: ConsoleState = self.app.state.console
        self.client_address = self.client.host if self.client else ""
        self.wants_json = JSON_MEDIA_TYPE in self.headers.get("accept", "")
        self.wants_html = "text/html" in self.headers.get("accept", "")
        self.filter_errors: dict[str, str] = {}

    # The user and their roles

    @property
    def user(self) -> ConsoleAccessToken:
        """The authenticated user. On a page that needs no token, a user without name or roles."""
        return self.scope.get("user") or ConsoleAccessToken(None, frozenset())

    @property
    def actor_name(self) -> str:
        """The name for the audit log: the token's name, or `anonymous` without a token."""
        return self.user.name or "anonymous"

    @property
    def session_id(self) -> str:
        """The value of the session cookie, or an empty string."""
        return self.cookies.get(self.app_state.console.cookie_name, "")

    @property
    def redactor(self) -> Redactor:
        """The object that removes message content which this user may not see."""
        return Redactor(may_see_bodies=self.has_role(ROLE_VIEW_MESSAGE_BODIES))

    def has_role(self, role: str) -> bool:
        """Return whether the user has this role."""
        return role in self.user.roles

    def require_roles(self, *roles: str) -> None:
        """Raise `RequestError` with status 403 unless the user has all of these roles."""
        for role in roles:
            if not self.has_role(role):
                message = f"This requires the role {role}, which {self.actor_name} does not have."
                raise RequestError(403, message)

    # Fields

    @cached_property
    def fields(self) -> Sequence[tuple[str, str]]:
        """The request's fields as pairs of name and value. A name may occur several times.

        A GET has the fields of its query string. A POST has only those of its body, once
        `read_body_fields` has run.
        """
        if self.method == "POST":
            return ()
        return self.query_params.multi_items()

    async def read_body_fields(self, *, is_anonymous: bool) -> None:
        """Read a form or a JSON body into `fields`.

        Args:
            is_anonymous: Whether the route needs no token. Much lower size limits apply then.

        Raises:
            RequestError: The body is too large or invalid.
        """
        max_bytes = MAX_ANONYMOUS_REQUEST_BYTES if is_anonymous else MAX_REQUEST_BYTES
        max_fields = MAX_ANONYMOUS_REQUEST_FIELDS if is_anonymous else MAX_REQUEST_FIELDS
        declared_bytes = int(self.headers.get("content-length", 0))
        # A chunked body takes the most CPU time to read, so it requires a token.
        if is_anonymous and "transfer-encoding" in self.headers:
            raise RequestError(411, "The Content-Length header is required.")
        body = bytearray()
        async for chunk in self.stream():
            body += chunk
            if max(declared_bytes, len(body)) > max_bytes:
                raise RequestError(413, "The request body is too large.")
        media_type = self.headers.get("content-type", "").partition(";")[0].strip()
        parse_fields = (
            parse_json_as_form_fields if media_type == JSON_MEDIA_TYPE else parse_form_fields
        )
        self.fields = await run_in_threadpool(parse_fields, bytes(body), max_fields)

    @cached_property
    def submission_id(self) -> UUID | None:
        """An id that is the same whenever this user posts this form with these values.

        A request without the field `form_id` has none.
        """
        if self.method != "POST" or not self.field(FORM_ID_FIELD):
            return None
        submission = json_text([self.actor_name, self.url.path, sorted(self.fields)])
        return UUID(bytes=sha256(submission.encode()).digest()[:16], version=4)

    def require_storable_fields(self) -> None:
        """Raise `RequestError` if a field contains NUL or a surrogate, which databases reject."""
        if any(re.search("[\0\ud800-\udfff]", value) for _, value in self.fields):
            raise RequestError(422, "The request contains characters that cannot be stored.")

    def field(self, name: str) -> str | None:
        """Return the first non-empty value of a form or query field of the request, or None."""
        return next(iter(self._non_empty_field_values(name)), None)

    def require_field(self, name: str, advice: str) -> str:
        """Return the value of a field, or raise `RequestError` with this advice if it is empty."""
        value = self.field(name)
        if value is None:
            raise invalid_field_error(name, advice)
        return value

    def _non_empty_field_values(self, name: str) -> list[str]:
        return [value for field_name, value in self.fields if field_name == name and value]

    def parse_field_list(self, name: str, field_type: click.ParamType[T]) -> list[T]:
        """Convert all values of a repeated request field with a click parameter type."""
        try:
            return [
                field_type.convert(value, None, None)
                for value in self._non_empty_field_values(name)
            ]
        except click.UsageError as error:
            raise invalid_field_error(name, str(error)) from error

    def parse_field(self, name: str, field_type: click.ParamType[T]) -> T | None:
        """Convert a request field to a type: None if empty, `RequestError` if invalid."""
        return next(iter(self.parse_field_list(name, field_type)), None)

    def parse_filter_field(self, name: str, field_type: click.ParamType[T]) -> T | None:
        """Parse a field of a page's filter form.

        For an HTML page, an invalid value counts as None, and its error goes to `filter_errors`,
        which the form shows beside the field. For a JSON request, it raises `RequestError`.
        """
        try:
            return self.parse_field(name, field_type)
        except RequestError as error:
            if self.wants_json:
                raise
            self.filter_errors[name] = " ".join(error.field_errors[name])
            return None

    def parse_int_field(self, name: str, minimum: int = 0) -> int | None:
        """Parse a form or query field as an integer, or return None if it is empty."""
        return self.parse_field(name, click.IntRange(minimum, MAX_DATABASE_INTEGER))

    def id_from_path(self) -> int:
        """Return the numeric id in the URL path. An id too large for the database gives a 404."""
        path_id: int = self.path_params["id"]
        if path_id >= MAX_DATABASE_INTEGER:
            raise RequestError(404, "There is no item with this id.")
        return path_id

    def require_confirmed_count(self, count: int, limit: int | None = None) -> None:
        """Refuse a bulk action unless the request confirms the number of items that it affects.

        Args:
            count: The number of items that match now. The field `count` must equal it.
            limit: The maximum number of those items that the action will change.
        """
        if self.parse_int_field("count") != count:
            raise RequestError(
                409, f"The selection has changed: the count is now {count}. Reload the page."
            )
        affected = min(count, limit or count)
        needs_typed_number = affected > BULK_SIZE_NEEDING_TYPED_CONFIRMATION
        if needs_typed_number and self.parse_int_field("typed") not in (affected, count):
            raise invalid_field_error("typed", f"Enter the number {affected} to confirm.", 409)

    # The audit log

    def audited_actions(self) -> OperatorActions:
        """Return the object that replays, purges and cancels, audited under this user's name."""
        return OperatorActions(
            self.app_state.component, self.actor_name, self.app_state.read_database
        )

    def audit_body_access(self, **viewed: object) -> None:
        """Record in the audit and in the log that the user is viewing message bodies.

        A page that refreshes itself is recorded again only if it shows other items. Nothing is
        recorded if the page shows no bodies.

        Args:
            **viewed: The ids of the items on the page, by the kind of item.
        """
        if (
            not self.has_role(ROLE_VIEW_MESSAGE_BODIES)
            or not all(viewed.values())
            or self.filter_errors
        ):
            return
        view = f"{self.url} {viewed}"
        is_repeated = self.app_state.recent_views.remember_view(self.actor_name, view)
        if is_repeated:
            return
        self.log_body_access(**viewed)
        parameters = {"page": self.url.path, **viewed}
        audit_if_database_reachable(
            self.app_state.settings, audit.AUDIT_ACTION_READ, parameters, self.actor_name
        )

    def log_body_access(self, **viewed: object) -> None:
        """Log that the user is viewing message bodies, without an audit entry."""
        log.info("bodies were read", visitor=self.actor_name, path=self.url.path, **viewed)

    # Lists and responses

    def read_one_page(
        self,
        read_rows: Callable[[int, int | None], Sequence[T]],
        page_size: int,
        cursor_field: str = "before",
    ) -> tuple[Sequence[T], bool]:
        """Return one page of a paginated list, and whether more rows follow.

        Args:
            read_rows: Takes a row limit and the id at which the previous page ended.
            page_size: The maximum number of rows to return.
            cursor_field: The name of the request field that contains this id.
        """
        rows = read_rows(page_size + 1, self.parse_int_field(cursor_field, minimum=1))
        return rows[:page_size], len(rows) > page_size

    def sort_rows(self, rows: Sequence[T], sortable_columns: Sequence[str]) -> Sequence[T]:
        """Sort rows by the column that the field `sort` names. A leading `-` reverses the order."""
        sort = self.field("sort")
        if not sort:
            return rows
        column = sort.removeprefix("-")
        if column not in sortable_columns:
            raise RequestError(422, f"Sort by one of these: {', '.join(sortable_columns)}.")
        # Works for objects and for dictionaries.
        get_cell = make_attrgetter(JINJA_ENVIRONMENT, column)

        def sort_key(row: T) -> tuple[bool, str, Any]:
            # Empty cells come last. Ids of different Python types cannot be compared directly.
            cell = get_cell(row)
            return cell is None, type(cell).__name__, cell

        return sorted(rows, key=sort_key, reverse=sort.startswith("-"))

    def render(
        self, template: str, data: dict[str, Any], status: int = 200, **html_only: Any
    ) -> Response:
        """Respond with the data as JSON or as an HTML page, depending on the `Accept` header.

        Args:
            template: The file name of the page's template.
            data: The JSON object, and also the template's variables.
            status: The HTTP status. A page with errors in its filter form always gets 422.
            **html_only: Further template variables, which the JSON leaves out.
        """
        if self.wants_json:
            return Response(json_text(data, indent=2), status, media_type=JSON_MEDIA_TYPE)
        variables = {
            "request": self,
            "may": {role: self.has_role(role) for role in ALL_ROLES},
            "confirmation_threshold": BULK_SIZE_NEEDING_TYPED_CONFIRMATION,
            **html_only,
            **data,
        }
        html = JINJA_ENVIRONMENT.get_template(template).render(variables)
        html = add_proxy_prefix_to_links(self.app_state.console.path_prefix, html)
        if self.filter_errors:
            status = 422
        return Response(html, status, media_type="text/html")

    def redirect_or_json(self, location: str, report: str = "", /, **result: Any) -> Response:
        """Respond to a POST with its result as JSON, or with a redirect for a browser.

        Args:
            location: The page that a browser shows next.
            report: What the action has done, in words. That page shows it at its top.
            **result: The JSON object.
        """
        if self.wants_json:
            return Response(json_text(result, indent=2), media_type=JSON_MEDIA_TYPE)
        if report:
            report_id = self.app_state.submissions.keep_report(self.actor_name, report)
            location = str(URL(location).include_query_params(**{REPORT_FIELD: report_id}))
        return RedirectResponse(location, 303)

    @property
    def action_report(self) -> str | None:
        """The report of the user's last action, if the address names one."""
        report_id = self.query_params.get(REPORT_FIELD)
        return report_id and self.app_state.submissions.find_report(self.actor_name, report_id)


def parse_form_fields(body: bytes, max_fields: int) -> list[tuple[str, str]]:
    """Parse a URL-encoded form. Raises `RequestError` if it is invalid or has too many fields."""
    try:
        return parse_qsl(body.decode(), keep_blank_values=True, max_num_fields=max_fields)
    except ValueError as error:
        raise RequestError(422, "The form cannot be read.") from error


def parse_json_as_form_fields(body: bytes, max_fields: int) -> list[tuple[str, str]]:
    """Parse a JSON object into the fields of an equivalent form. A list repeats its field."""
    fields: list[tuple[str, str]] = []
    for name, value in parse_json_body(body).items():
        items = value if isinstance(value, list) else [value]
        for item in items:
            if len(fields) == max_fields:
                raise RequestError(422, f"The request has more than {max_fields:,} fields.")
            fields.append((name, _as_form_text(item)))
    return fields


def _as_form_text(value: object) -> str:
    """Convert a JSON value to the text that a form would send: `null` and `false` are empty."""
    if value is None or value is False:
        return ""
    if isinstance(value, str):
        return value
    return json_text(value)
