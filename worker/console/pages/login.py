"""The handlers that log a browser in and out."""

import re
from typing import Any

from starlette.responses import RedirectResponse, Response

from worker.console.request import ConsoleRequest
from worker.console.tokens import ROLE_READ, ROLE_VIEW_CATALOGUE, ConsoleAccessToken
from worker.runtime.logs.logger import log

_SESSION_COOKIE_OPTIONS: dict[str, Any] = {"httponly": True, "samesite": "strict"}
# A path on this site (browsers read `//` and `/\` as another host) that fits in a login request.
_SAME_SITE_REDIRECT_PATH_PATTERN = re.compile(r"/(?![/\\]).{,2000}", re.DOTALL)


def log_in(request: ConsoleRequest) -> Response:
    """Show the login form, or check its token and redirect to the originally requested page."""
    next_url = request.field("next") or "/"
    if not _SAME_SITE_REDIRECT_PATH_PATTERN.fullmatch(next_url):
        next_url = "/"
    was_refused = bool(request.field("refused"))
    user = request.app_state.authenticator.user_for_session(request.session_id)
    status = 200
    if request.method == "POST":
        secret = (request.field("token") or "").strip()
        response = log_in_and_redirect(request, secret, next_url)
        if response:
            return response
        was_refused = True
        status = 403
    elif user and not was_refused:
        return RedirectResponse(_page_after_login(user, next_url), 303)
    # After a link from another site, a browser withholds the strict session cookie. The page then
    # reloads itself, so that an existing session is recognised.
    is_cross_site = request.headers.get("sec-fetch-site") == "cross-site"
    data = {"error": "Unknown or expired token." if was_refused else None}
    return request.render("login.html", data, status, next=next_url, is_cross_site=is_cross_site)


def log_out(request: ConsoleRequest) -> Response:
    """End the browser's session, and redirect to the login form."""
    authenticator = request.app_state.authenticator
    settings = request.app_state.console
    user = authenticator.user_for_session(request.session_id)
    if user:
        log.info("logged out", visitor=user.name, address=request.client_address)
    authenticator.end_session(request.session_id)
    response = RedirectResponse("/login", 303)
    response.delete_cookie(
        settings.cookie_name, path=settings.path_prefix or "/", **_SESSION_COOKIE_OPTIONS
    )
    return response


def log_in_and_redirect(request: ConsoleRequest, secret: str, next_url: str) -> Response | None:
    """Start a session and return a redirect that sets its cookie, or None for an invalid token."""
    authenticator = request.app_state.authenticator
    settings = request.app_state.console
    user = authenticator.user_for_token(secret)
    if user is None:
        return None
    authenticator.end_session(request.session_id)
    log.info("logged in", visitor=user.name, address=request.client_address)
    origin_scheme = request.headers.get("origin", "").partition(":")[0]
    uses_https = "https" in (request.url.scheme, origin_scheme, settings.public_url.scheme)
    response = RedirectResponse(_page_after_login(user, next_url), 303)
    response.set_cookie(
        settings.cookie_name,
        authenticator.start_session(secret),
        path=settings.path_prefix or "/",
        secure=uses_https,
        **_SESSION_COOKIE_OPTIONS,
    )
    return response


def _page_after_login(user: ConsoleAccessToken, next_url: str) -> str:
    sees_only_catalogue = ROLE_VIEW_CATALOGUE in user.roles and ROLE_READ not in user.roles
    return "/catalogue" if sees_only_catalogue else next_url
