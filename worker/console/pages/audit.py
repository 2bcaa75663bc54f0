"""The request handler for the web console's page that lists the audit log."""

from dataclasses import replace

from starlette.responses import Response

from persistence.operations.audit import AuditLogReader
from worker.console.request import ConsoleRequest
from worker.runtime.units import PAST_TIME_CLICK_TYPE, resolve_past_time

AUDIT_ENTRIES_PER_PAGE = 50


def list_audit_entries(request: ConsoleRequest) -> Response:
    """List the audit entries, newest first, filtered by user, action and time."""
    state = request.app_state
    actor = request.field("by")
    action = request.field("action")
    since = request.parse_filter_field("since", PAST_TIME_CLICK_TYPE)
    if since:
        since = resolve_past_time(state.read_database.now(), since)
    audit_log = AuditLogReader(state.read_database, state.component_name, actor, action, since)
    rows, has_more = request.read_one_page(audit_log.newest, AUDIT_ENTRIES_PER_PAGE)
    redactor = request.redactor
    entries = [replace(row, parameters=redactor.redact_parameters(row.parameters)) for row in rows]
    return request.render("audit.html", {"entries": entries, "more": has_more})
