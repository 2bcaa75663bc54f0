import json
import re
from base64 import b64encode
from functools import cached_property
from http.client import HTTPException
from ssl import create_default_context
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import HTTPSHandler, OpenerDirector, ProxyHandler, Request, build_opener

from worker.amqp.declarations import BrokerSettings
from worker.amqp.url import Node, first_node, parameters_of
from worker.runtime.exceptions import NotAnswered

TIMEOUT = 2.0  # seconds for an answer of the management API
_PORTS = {"amqp": ("http", 15672), "amqps": ("https", 15671)}


class Management:
    """Asks the management API of one node, as the user of AMQP_URL or of MANAGEMENT_URL."""

    def __init__(self, settings: BrokerSettings) -> None:
        """Without MANAGEMENT_URL, use the usual port on the broker's host."""
        node = self._node = first_node(settings.amqp_url)
        scheme, port = _PORTS[node.scheme]
        host = f"[{node.host}]" if ":" in node.host else node.host
        url = settings.management_url or f"{scheme}://{host}:{port}"
        login = Node(url) if "@" in url else node
        self._credentials = b64encode(f"{login.user}:{login.password}".encode()).decode()
        self.address = re.sub("//.*@", "//", url).rstrip("/")

    def ours(self, kind: str, name: str, *more: str) -> Any:
        """Return what the API says of our `queue` or `exchange`, or of `more` below it."""
        return self.get(f"{kind}s", self._node.vhost, name, *more)

    @cached_property
    def _opener(self) -> OpenerDirector:
        """Trust the authorities of the broker's connections, and the system's, for a proxy."""
        tls = parameters_of(self._node.url).ssl_options
        context = tls.context if tls else create_default_context()
        context.load_default_certs()
        # Neither a proxy of the environment nor another host, by a redirection, gets the password.
        return build_opener(ProxyHandler({}), HTTPSHandler(context=context))

    def get(self, *path: str) -> Any:
        """Return what the API says there. Raises `NotAnswered`."""
        place = "/".join(quote(part, safe="") for part in path)
        request = Request(f"{self.address}/api/{place}")  # noqa: S310 - http or https: of settings
        request.add_unredirected_header("Authorization", f"Basic {self._credentials}")
        try:
            with self._opener.open(request, timeout=TIMEOUT) as answer:
                return json.load(answer)
        except HTTPError as error:
            raise NotAnswered(f"it says {error.code} {error.reason}", error.code) from error
        except (OSError, HTTPException, ValueError) as error:
            raise NotAnswered(str(getattr(error, "reason", None) or error)) from error
