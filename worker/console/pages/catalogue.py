"""Pages: catalogue."""

import re
from base64 import b64encode
from functools import lru_cache
from hashlib import sha256
from typing import Any

from starlette.responses import Response

from worker.console.guard import POLICY
from worker.console.request import JSON, ConsoleRequest
from worker.console.roles import READ
from worker.console.state import AppState
from worker.console.templating import TEMPLATES, with_prefix
from worker.contract.page import page


def catalogue(request: ConsoleRequest) -> Response:
    """Return the page, whose own script and style alone may run there; or the document."""
    if request.wants_json:
        return document(request)
    parts: Any = TEMPLATES.get_template("parts.html").module
    html, policy = _page(request.app_state, parts.menu(request) if request.may(READ) else "")
    headers = {"Content-Security-Policy": policy}
    return Response(html, media_type="text/html", headers=headers)


def document(request: ConsoleRequest) -> Response:
    return Response(request.app_state.document_text, media_type=JSON)


@lru_cache(maxsize=8)  # strangers may ask for it, and as often as they like
def _page(state: AppState, menu: str) -> tuple[str, str]:
    html = page(state.document, "/" if menu else "#main", menu, "/catalogue.json")
    html, policy = with_prefix(state.console.path, html), POLICY
    for tag in ("script", "style"):
        texts = re.findall(f"<{tag}>(.*?)</{tag}>", html, re.DOTALL)
        digests = (b64encode(sha256(text.encode()).digest()).decode() for text in texts)
        hashes = " ".join(f"'sha256-{digest}'" for digest in digests)
        policy = policy.replace(f"{tag}-src 'self'", f"{tag}-src {hashes}")
    return html, policy
