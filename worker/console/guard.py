"""Lets in who may come, before any page is made: hosts, other sites, tokens."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from functools import partial
from urllib.parse import urlencode

from starlette.datastructures import MutableHeaders
from starlette.responses import JSONResponse, RedirectResponse, Response
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from worker.console.errors import Refusal
from worker.console.pages.login import _enter
from worker.console.request import LOGIN, ConsoleRequest
from worker.console.roles import CATALOGUE
from worker.console.settings import is_loopback
from worker.console.tokens import Token
from worker.runtime.logs import log

SAFE = {"GET", "HEAD"}
OURS = {"same-origin", "none"}  # what a browser says of a page of ours, or of a typed address
LONGEST, FIELDS = 1000, 300  # of a path in characters, and behind it; no page has so many
POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
    " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)
_HEADERS = {
    "Content-Security-Policy": POLICY,
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cache-Control": "no-store",
}


@dataclass
class Guard:
    """Refuses requests of other sites and of nobody; says who asks as `request.user`.

    `state.ask_again` tells whether they still may: what goes on for long has to ask.
    """

    app: ASGIApp
    open_paths: Collection[str]  # for which nobody needs a token, besides /static/

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return await self.app(scope, receive, send)
        prefix = ConsoleRequest(scope).app_state.console.path
        if f"{scope['path']}/".startswith(f"{prefix}/"):  # or a proxy cuts it off
            scope = {**scope, "path": scope["path"].removeprefix(prefix) or "/"}
        request = ConsoleRequest(scope)

        async def guarded(message: Message) -> None:
            if message["type"] == "http.response.start":
                headers = MutableHeaders(scope=message)
                if headers.get("location", "").startswith("/"):
                    headers["location"] = prefix + headers["location"]
                for name, value in _HEADERS.items():
                    headers.setdefault(name, value)
                if "transfer-encoding" in request.headers:  # what is left of it is not read
                    headers["connection"] = "close"
                if message["status"] in (401, 403):
                    _log_refusal(request, message["status"])
            await send(message)

        try:
            _require_ours(request)
            answer = self._entry(request) or self.app
        except Refusal as refusal:
            answer = JSONResponse({"error": str(refusal)}, refusal.status)
        return await answer(scope, receive, guarded)

    def _entry(self, request: ConsoleRequest) -> Response | None:
        """Return the way in for who is not in yet; None for who may go on."""
        path: str = request.scope["path"]
        if path in self.open_paths or path.startswith("/static/"):
            return None
        wants_page = request.method in SAFE and request.wants_html
        if path == "/" and wants_page and "token" in request.query_params:
            return _enter_by_address(request)
        if _authenticate(request):
            return None
        if request.app_state.console.has_public_catalogue and path.startswith("/catalogue"):
            request.scope["user"] = Token(None, frozenset({CATALOGUE}))
            return None
        if wants_page:
            address = f"{path}?{request.url.query}".rstrip("?")
            query = "" if address == "/" else f"?{urlencode({'next': address})}"
            return RedirectResponse(f"/login{query}", 303)
        raise Refusal(401, "A token is needed: `Authorization: Bearer …`, or log in at /login.")


def _require_ours(request: ConsoleRequest) -> None:
    """Refuse what nobody could ask for, whoever it is."""
    if not _is_our_host(request):
        raise Refusal(400, "This console does not go by that host name: set CONSOLE_URL.")
    if _is_foreign(request):
        raise Refusal(403, "The request comes from another site.")
    is_long = len(request.scope["path"]) > LONGEST
    is_long |= request.scope["query_string"].count(b"&") > FIELDS
    # Before 3.12.6, Python needs seconds to read a long cookie.
    if is_long or len(request.headers.get("cookie", "")) > LOGIN:
        raise Refusal(422, "No page has so long an address, or needs such long cookies.")


def _is_our_host(request: ConsoleRequest) -> bool:
    """Refuse a foreign name that somebody lets resolve to this machine.

    A browser that was led here so names our port. A tunnel or a proxy has another one; who comes by
    it needs a token all the same.
    """
    console, host = request.app_state.console, request.headers.get("host", "")
    if not host or not console.is_local or host == console.public.netloc:
        return bool(host)
    name = re.sub(r":\d+$", "", host).strip("[]")
    return is_loopback(name) or not (console.is_open or host.endswith(f":{console.port}"))


def _is_foreign(request: ConsoleRequest) -> bool:
    """Tell whether another site has sent somebody's browser; links to our pages are fine."""
    console, headers = request.app_state.console, request.headers
    site, origin = headers.get("sec-fetch-site", "none"), headers.get("origin")
    our_origins = {f"//{headers['host']}", f"//{console.public.netloc}"}
    is_another = origin is not None and origin.partition(":")[2] not in our_origins
    if site == "same-origin" and not console.is_open:
        is_another = False  # the browser knows, even if a proxy has put another host there
    if request.method in SAFE:
        is_link = headers.get("sec-fetch-mode") == "navigate"
        return is_another or (site not in OURS and not is_link)
    if origin is None:  # no browser: one that has a cookie or is on this machine would say so
        return "authorization" not in headers
    return is_another or site not in OURS


def _authenticate(request: ConsoleRequest) -> Token | None:
    users = request.app_state.users
    scheme, _, secret = request.headers.get("authorization", "").partition(" ")
    if request.app_state.console.is_open or not secret.strip():
        ask = partial(users.of_session, request.session_id)
    elif scheme.lower() == "bearer":
        ask = partial(users.of_token, secret.strip())
    else:
        return None
    request.scope["user"] = user = ask()
    request.state.ask_again = ask
    return user


def _enter_by_address(request: ConsoleRequest) -> Response:
    """Log in who follows the address that the console's start has shown.

    It leads on to the same address without the token, so that no history and no Referer has it.
    A link on another site logs nobody in: it could be somebody else's token.
    """
    place = f"/?{request.url.remove_query_params('token').query}".rstrip("?")
    is_foreign = request.headers.get("sec-fetch-site", "none") not in OURS
    if request.app_state.console.is_open or is_foreign:
        return RedirectResponse(place, 303)
    if answer := _enter(request, request.query_params["token"], place):
        return answer
    _log_refusal(request, 403)
    return RedirectResponse("/login?refused=1", 303)


def _log_refusal(request: ConsoleRequest, status: int) -> None:
    asked = {"method": request.method[:200], "path": request.scope["path"][:200]}
    name = request.user.name
    log.warning("refused", status=status, **asked, visitor=name, address=request.address)
