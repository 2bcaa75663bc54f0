"""The middleware that checks the host, the origin and the token of every request."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from urllib.parse import urlencode

from starlette.datastructures import MutableHeaders
from starlette.responses import JSONResponse, RedirectResponse, Response
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from worker.console.errors import RequestError
from worker.console.pages.login import log_in_and_redirect
from worker.console.request import MAX_ANONYMOUS_REQUEST_BYTES, ConsoleRequest
from worker.console.settings import is_loopback
from worker.console.tokens import ROLE_VIEW_CATALOGUE, ConsoleAccessToken
from worker.runtime.logs.logger import log

SAFE_HTTP_METHODS = {"GET", "HEAD"}
# The values of `Sec-Fetch-Site` for a request from a console page, and for a typed address.
TRUSTED_SEC_FETCH_SITE_VALUES = {"same-origin", "none"}
# No page of the console comes near these limits.
MAX_URL_PATH_CHARACTERS = 1000
MAX_URL_QUERY_PARAMETERS = 300
MAX_LOGGED_METHOD_OR_PATH_CHARS = 200

CONTENT_SECURITY_POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
    " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)
_SECURITY_HEADERS = {
    "Content-Security-Policy": CONTENT_SECURITY_POLICY,
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cache-Control": "no-store",
}


@dataclass
class SecurityMiddleware:
    """Rejects cross-site and unauthenticated requests, and adds security headers to responses.

    The authenticated user becomes `request.user`. A long-running response must regularly call
    `request.state.reauthenticate`, which returns None once the token or session has ended.

    Attributes:
        app: The wrapped ASGI application.
        public_paths: The paths that need no token, in addition to `/static/`.
    """

    app: ASGIApp
    public_paths: Collection[str]

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return await self.app(scope, receive, send)
        request = ConsoleRequest(_strip_proxy_path_prefix(scope))

        async def send_with_headers(message: Message) -> None:
            if message["type"] == "http.response.start":
                _add_security_headers_fix_redirect(request, MutableHeaders(scope=message))
                if message["status"] in (401, 403):
                    _log_denied_request(request, message["status"])
            await send(message)

        try:
            _check_request_host_origin_and_size(request)
            responder = self._authenticate_or_redirect(request) or self.app
        except RequestError as error:
            responder = JSONResponse({"error": str(error)}, error.status)
        return await responder(request.scope, receive, send_with_headers)

    def _authenticate_or_redirect(self, request: ConsoleRequest) -> Response | None:
        """Return None if the request may proceed, or a redirect if a browser must log in first.

        Raises:
            RequestError: The request has no valid token, and does not ask for an HTML page.
        """
        path: str = request.scope["path"]
        if path in self.public_paths or path.startswith("/static/"):
            return None
        wants_page = request.method in SAFE_HTTP_METHODS and request.wants_html
        if path == "/" and wants_page and "token" in request.query_params:
            return _log_in_with_url_token(request)
        if _authenticate(request):
            return None
        if request.app_state.console.has_public_catalogue and path.startswith("/catalogue"):
            request.scope["user"] = ConsoleAccessToken(None, frozenset({ROLE_VIEW_CATALOGUE}))
            return None
        if wants_page:
            return _redirect_to_login(next_url=f"{path}?{request.url.query}".rstrip("?"))
        raise RequestError(
            401, "A token is required. Send `Authorization: Bearer …`, or log in at /login."
        )


def _strip_proxy_path_prefix(scope: Scope) -> Scope:
    """Remove the path of `CONSOLE_URL` from a request, unless the reverse proxy already has."""
    prefix = ConsoleRequest(scope).app_state.console.path_prefix
    if not f"{scope['path']}/".startswith(f"{prefix}/"):
        return scope
    return {**scope, "path": scope["path"].removeprefix(prefix) or "/"}


def _add_security_headers_fix_redirect(request: ConsoleRequest, headers: MutableHeaders) -> None:
    """Add the security headers to a response, and the reverse proxy's path to a redirect."""
    if headers.get("location", "").startswith("/"):
        headers["location"] = request.app_state.console.path_prefix + headers["location"]
    for name, value in _SECURITY_HEADERS.items():
        headers.setdefault(name, value)
    if "transfer-encoding" in request.headers:
        headers["connection"] = "close"  # Avoid reading the remainder of a chunked body.


def _check_request_host_origin_and_size(request: ConsoleRequest) -> None:
    """Reject a request with a wrong host, a foreign origin, or an oversized URL or cookie."""
    if not _is_allowed_host(request):
        raise RequestError(400, "Unknown host name. Set CONSOLE_URL to the console's address.")
    if _is_cross_site_request(request):
        raise RequestError(403, "Requests from another site are not allowed.")
    is_oversized = (
        len(request.scope["path"]) > MAX_URL_PATH_CHARACTERS
        or request.scope["query_string"].count(b"&") > MAX_URL_QUERY_PARAMETERS
        or len(request.headers.get("cookie", "")) > MAX_ANONYMOUS_REQUEST_BYTES
    )
    if is_oversized:
        raise RequestError(422, "The URL or the cookies are too long.")


def _is_allowed_host(request: ConsoleRequest) -> bool:
    """Check the `Host` header, to protect a console on a loopback address from DNS rebinding.

    A browser that is misled by DNS rebinding sends a foreign name with the console's own port.
    A tunnel or a proxy has another port, and is allowed.
    """
    settings = request.app_state.console
    host = request.headers.get("host", "")
    if not host:
        return False
    if not settings.listens_on_loopback or host == settings.public_url.netloc:
        return True
    host_name = re.sub(r":\d+$", "", host).strip("[]")
    return is_loopback(host_name) or not host.endswith(f":{settings.port}")


def _is_cross_site_request(request: ConsoleRequest) -> bool:
    """Return whether another site made a browser send this request. Plain links do not count."""
    settings = request.app_state.console
    headers = request.headers
    fetch_site = headers.get("sec-fetch-site", "none")
    origin = headers.get("origin")
    own_origins = {f"//{headers['host']}", f"//{settings.public_url.netloc}"}  # Without a scheme.
    has_foreign_origin = origin is not None and origin.partition(":")[2] not in own_origins
    if fetch_site == "same-origin":
        # Trust the browser: a proxy may have rewritten the `Host` header.
        has_foreign_origin = False
    if request.method in SAFE_HTTP_METHODS:
        is_link = headers.get("sec-fetch-mode") == "navigate"
        return has_foreign_origin or (
            fetch_site not in TRUSTED_SEC_FETCH_SITE_VALUES and not is_link
        )
    if origin is None and not _bearer_token(request):
        # Browsers send `Origin` with a POST. Without it, a cookie is not enough: the client must
        # show that it is a program, by a bearer token.
        return True
    return has_foreign_origin or fetch_site not in TRUSTED_SEC_FETCH_SITE_VALUES


def _bearer_token(request: ConsoleRequest) -> str:
    """Return the bearer token of the `Authorization` header, or an empty string."""
    scheme, _, credentials = request.headers.get("authorization", "").partition(" ")
    return credentials.strip() if scheme.lower() == "bearer" else ""


def _authenticate(request: ConsoleRequest) -> ConsoleAccessToken | None:
    """Find the user by bearer token or session cookie, and store the user in the request."""
    authenticator = request.app_state.authenticator
    secret = _bearer_token(request)
    # An action without `Origin` has been let through for its bearer token, so only that counts.
    may_use_session = request.method in SAFE_HTTP_METHODS or "origin" in request.headers

    def find_user() -> ConsoleAccessToken | None:
        user = authenticator.user_for_token(secret)
        # An `Authorization` header without one of our tokens may belong to the login of a proxy.
        if user is None and may_use_session:
            return authenticator.user_for_session(request.session_id)
        return user

    user = find_user()
    request.scope["user"] = user
    request.state.reauthenticate = find_user
    return user


def _redirect_to_login(next_url: str) -> Response:
    if next_url == "/":
        return RedirectResponse("/login", 303)
    return RedirectResponse(f"/login?{urlencode({'next': next_url})}", 303)


def _log_in_with_url_token(request: ConsoleRequest) -> Response:
    """Log a browser in with the token in the URL, as in the link that a terminal shows.

    The response redirects to the URL without the token, to keep it out of the browser's history
    and out of `Referer` headers. A link on another site is ignored, because it could log the user
    in with an attacker's token.
    """
    clean_url = f"/?{request.url.remove_query_params('token').query}".rstrip("?")
    is_cross_site = (
        request.headers.get("sec-fetch-site", "none") not in TRUSTED_SEC_FETCH_SITE_VALUES
    )
    if is_cross_site:
        return RedirectResponse(clean_url, 303)
    response = log_in_and_redirect(request, request.query_params["token"], clean_url)
    if response:
        return response
    _log_denied_request(request, 403)
    return RedirectResponse("/login?refused=1", 303)


def _log_denied_request(request: ConsoleRequest, status: int) -> None:
    log.warning(
        "refused",
        status=status,
        method=request.method[:MAX_LOGGED_METHOD_OR_PATH_CHARS],
        path=request.scope["path"][:MAX_LOGGED_METHOD_OR_PATH_CHARS],
        visitor=request.user.name,
        address=request.client_address,
    )
