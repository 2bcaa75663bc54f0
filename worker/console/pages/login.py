"""Pages: login."""

import re
from typing import Any

from starlette.responses import RedirectResponse, Response

from worker.console.request import ConsoleRequest
from worker.console.roles import CATALOGUE
from worker.runtime.logs import log

_COOKIE: dict[str, Any] = {"httponly": True, "samesite": "strict"}


def login(request: ConsoleRequest) -> Response:
    """Show the form, or take its token; then lead on to what was asked for before."""
    place = request.field("next") or "/"
    if not re.fullmatch(r"/(?![/\\]).{,2000}", place, re.DOTALL):
        place = "/"  # it is on another site, or too long for a login
    is_refused, status = bool(request.field("refused")), 200
    if request.method == "POST":
        if answer := _enter(request, (request.field("token") or "").strip(), place):
            return answer
        is_refused, status = True, 403
    elif request.app_state.users.of_session(request.session_id) and not is_refused:
        return RedirectResponse(place, 303)
    # A browser that follows a link of another site does not show its session: it shall ask again.
    is_led = request.headers.get("sec-fetch-site") == "cross-site"
    content = {"error": "Unknown or expired token." if is_refused else None}
    return request.answer("login.html", content, status, next=place, is_led=is_led)


def logout(request: ConsoleRequest) -> Response:
    users, console = request.app_state.users, request.app_state.console
    if user := users.of_session(request.session_id):
        log.info("logged out", visitor=user.name, address=request.address)
    users.end(request.session_id)
    answer = RedirectResponse("/login", 303)
    answer.delete_cookie(console.cookie, path=console.path or "/", **_COOKIE)
    return answer


def _enter(request: ConsoleRequest, secret: str, place: str) -> Response | None:
    """Begin a session and lead on; return None if nobody has the token."""
    users, console = request.app_state.users, request.app_state.console
    user = users.of_token(secret)
    if user is None:
        return None
    users.end(request.session_id)
    log.info("logged in", visitor=user.name, address=request.address)
    # Another team may see no other page.
    answer = RedirectResponse("/catalogue" if user.roles == {CATALOGUE} else place, 303)
    origin = request.headers.get("origin", "").partition(":")[0]
    secure = "https" in (request.url.scheme, origin, console.public.scheme)
    session = users.begin(secret)
    answer.set_cookie(console.cookie, session, path=console.path or "/", secure=secure, **_COOKIE)
    return answer
