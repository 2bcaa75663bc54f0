"""A read-only client for RabbitMQ's HTTP management API."""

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
from worker.amqp.url import ParsedAmqpUrl, parse_first_amqp_url, pika_parameters_from_url
from worker.runtime.exceptions import ManagementApiError

MANAGEMENT_API_TIMEOUT_SECONDS = 2.0


def _guess_url(node: ParsedAmqpUrl) -> str | None:
    """Return the standard address of the API, if the node has the standard port of AMQP.

    Beside any other port, as of a tunnel or a container, a stranger might get the password there.
    """
    host = f"[{node.host}]" if ":" in node.host else node.host
    match node.scheme, node.port:
        case "amqp", 5672:
            return f"http://{host}:15672"
        case "amqps", 5671:
            return f"https://{host}:15671"
    return None


class ManagementClient:
    """Reads from the management API of one RabbitMQ node.

    Attributes:
        address: The API's base URL, without credentials. None if it is unknown: requests fail.
    """

    def __init__(self, settings: BrokerSettings) -> None:
        """Set up a RabbitMQ HTTP API client for `MANAGEMENT_URL`, or else for the broker's host.

        The credentials come from `MANAGEMENT_URL` if it has any, otherwise from `AMQP_URL`.
        """
        node = parse_first_amqp_url(settings.amqp_url)
        url = settings.management_url or _guess_url(node) or ""
        login = ParsedAmqpUrl(url) if "@" in url else node
        self._node = node
        self._basic_auth_token = b64encode(f"{login.user}:{login.password}".encode()).decode()
        self.address = re.sub("//.*@", "//", url).rstrip("/") or None

    def get_in_vhost(self, kind: str, name: str, *subpath: str) -> Any:
        """Fetch the management API's JSON about a queue or exchange in the component's vhost."""
        return self.get(f"{kind}s", self._node.vhost, name, *subpath)

    def get(self, *path: str) -> Any:
        """Fetch JSON from a path of RabbitMQ's management API, or raise `ManagementApiError`."""
        if self.address is None:
            raise ManagementApiError("MANAGEMENT_URL is not set, and AMQP_URL has no standard port")
        quoted_path = "/".join(quote(segment, safe="") for segment in path)
        request = Request(f"{self.address}/api/{quoted_path}")  # noqa: S310 - always HTTP or HTTPS
        # Unredirected, so that a redirect cannot send the password to another host.
        request.add_unredirected_header("Authorization", f"Basic {self._basic_auth_token}")
        try:
            with self._url_opener.open(request, timeout=MANAGEMENT_API_TIMEOUT_SECONDS) as response:
                return json.load(response)
        except HTTPError as error:
            error.close()
            raise ManagementApiError(f"it says {error.code} {error.reason}", error.code) from error
        except (OSError, HTTPException, ValueError) as error:
            raise ManagementApiError(str(getattr(error, "reason", None) or error)) from error

    @cached_property
    def _url_opener(self) -> OpenerDirector:
        """An HTTP client that trusts the broker's CA, and the system's CAs for a reverse proxy."""
        tls_options = pika_parameters_from_url(self._node.url).ssl_options
        if tls_options:
            context = tls_options.context
            context.load_default_certs()
        else:
            context = create_default_context()
        # Ignore the environment's proxy settings, so that no proxy gets the password.
        return build_opener(ProxyHandler({}), HTTPSHandler(context=context))
