"""The request handler for the web console's page that lists the audit log."""

from dataclasses import replace
from functools import partial

from starlette.responses import Response

from persistence.operations.audit import AUDIT_ACTION_READ, AuditLogReader
from worker.console.request import ConsoleRequest
from worker.runtime.units import PAST_TIME_CLICK_TYPE, resolve_past_time

AUDIT_ENTRIES_PER_PAGE = 50


def list_audit_entries(request: ConsoleRequest) -> Response:
    """List the audit entries, newest first, filtered by user, action and time.

    The page leaves out who has viewed bodies, unless the field `views` or `action` asks for it.
    """
    state = request.app_state
    actor = request.field("by")
    action = request.field("action")
    since = request.parse_filter_field("since", PAST_TIME_CLICK_TYPE)
    if since:
        since = resolve_past_time(state.read_database.now(), since)
    audit_log = AuditLogReader(state.read_database, state.component_name, actor, action, since)
    hides_views = not (request.wants_json or action or request.field("views"))
    read_entries = partial(
        audit_log.newest, excluded_action=AUDIT_ACTION_READ if hides_views else ""
    )
    rows, has_more = request.read_one_page(read_entries, AUDIT_ENTRIES_PER_PAGE)
    redactor = request.redactor
    entries = [replace(row, parameters=redactor.redact_parameters(row.parameters)) for row in rows]
    return request.render("audit.html", {"entries": entries, "more": has_more})
