"""The message catalogue, as an HTML page and as an AsyncAPI document."""

import re
from base64 import b64encode
from functools import lru_cache
from hashlib import sha256

from starlette.responses import Response

from worker.console.guard import CONTENT_SECURITY_POLICY
from worker.console.request import JSON_MEDIA_TYPE, ConsoleRequest
from worker.console.state import ConsoleState
from worker.console.templating import JINJA_ENVIRONMENT, add_proxy_prefix_to_links
from worker.console.tokens import ROLE_READ
from worker.tooling.contract.page import render_catalogue_page


def show_catalogue(request: ConsoleRequest) -> Response:
    """Show the documentation of all commands and events."""
    if request.wants_json:
        return show_catalogue_json(request)
    menu = JINJA_ENVIRONMENT.get_template("menu.html")
    menu_html = menu.render(request=request) if request.has_role(ROLE_READ) else ""
    logout = "/logout" if request.user.name and request.session_id else ""
    html, policy = _render_message_catalogue_html(request.app_state, menu_html, logout)
    return Response(html, media_type="text/html", headers={"Content-Security-Policy": policy})


def show_catalogue_json(request: ConsoleRequest) -> Response:
    """Return the AsyncAPI document that describes all commands and events."""
    return Response(request.app_state.catalogue_json, media_type=JSON_MEDIA_TYPE)


@lru_cache(maxsize=8)  # A public catalogue can be requested without a token, at any rate.
def _render_message_catalogue_html(
    state: ConsoleState, menu_html: str, logout: str
) -> tuple[str, str]:
    """Return the catalogue's HTML, and the Content Security Policy that goes with it."""
    home_link = "/" if menu_html else "#main"
    html = render_catalogue_page(state.catalogue, home_link, menu_html, "/catalogue.json", logout)
    html = add_proxy_prefix_to_links(state.console.path_prefix, html)
    return html, _csp_allowing_inline_code(html)


def _csp_allowing_inline_code(html: str) -> str:
    """Return a Content Security Policy that allows only this page's inline scripts and styles."""
    policy = CONTENT_SECURITY_POLICY
    for tag in ("script", "style"):
        sources = re.findall(f"<{tag}>(.*?)</{tag}>", html, re.DOTALL)
        digests = [b64encode(sha256(source.encode()).digest()).decode() for source in sources]
        allowed_hashes = " ".join(f"'sha256-{digest}'" for digest in digests)
        policy = policy.replace(f"{tag}-src 'self'", f"{tag}-src {allowed_hashes}")
    return policy
