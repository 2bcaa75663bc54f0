"""Pages: command."""

from typing import Any

from starlette.responses import Response

from persistence.operations.commands import SEARCHED
from schemas.codec import uuid_or_none
from worker.console.redaction import without_body
from worker.console.request import ConsoleRequest
from worker.console.roles import BODIES
from worker.operations import history, sending


def command(request: ConsoleRequest) -> Response:
    """Show the command with this id, or those of the aggregate or correlation id that it is."""
    state, text = request.app_state, (request.field("id") or "").strip()
    page: dict[str, Any] = {"id": None}
    if text:
        if uuid_or_none(text) is None:  # it can only be a correlation id
            request.require(BODIES)
        page = history.what_became(state.component, state.reader, text)
        request.record_look(commands=[one["id"] for one in (page, *page["commands"]) if one["at"]])
    if text and not request.may(BODIES):  # then what senders have written is left out
        waiting, outcome = page["waiting"], page["outcome"]
        page |= {
            "waiting": waiting and {**waiting, "error": request.reason(waiting["error"])},
            "outcome": outcome and without_body(outcome),
            "unsent_events": list(map(without_body, page["unsent_events"])),
            "dead_letters": [
                {**letter, "reason": request.reason(letter["reason"], letter["kind"])}
                for letter in page["dead_letters"]
                if page["at"]  # else they were found by what their bodies say
            ],
            "commands": [],
        }
    why = history.why_unknown(state.settings)
    return request.answer("command.html", page, why=why, searched=SEARCHED, most=sending.SHOWN)
