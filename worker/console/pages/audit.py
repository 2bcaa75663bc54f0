"""Pages: audit."""

from dataclasses import replace

from starlette.responses import Response

from persistence.operations.audit import AuditEntries
from worker.console.pages.operations import PAGE
from worker.console.redaction import _shown
from worker.console.request import ConsoleRequest
from worker.runtime.showing import PAST, time_before


def audit(request: ConsoleRequest) -> Response:
    state = request.app_state
    since = request.parse_filter("since", PAST)
    since = since and time_before(state.reader.now(), since)
    filters = request.field("by"), request.field("action"), since
    rows, more = request.page(AuditEntries(state.reader, state.name, *filters).newest, PAGE)
    entries = [replace(row, parameters=_shown(request, row.parameters)) for row in rows]
    return request.answer("audit.html", {"entries": entries, "more": more})
