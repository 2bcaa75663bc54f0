"""AMQP_URL: the nodes of one cluster, TLS as RabbitMQ's URIs say it, and why a connect fails."""

import re
import socket
import ssl
from contextlib import suppress
from pathlib import Path
from random import shuffle
from urllib.parse import parse_qs, unquote, urlencode, urlsplit, urlunsplit

import pika

from persistence.config.masking import ReloadableUrl, latest
from worker.amqp.wire import tolerate_bad_headers
from worker.runtime.exceptions import BrokerUnavailable

CONNECT_TIMEOUT = 10.0  # seconds for the TCP connect, and again for the AMQP handshake
HEARTBEAT = 30  # seconds, unless the URL says ?heartbeat=
_PORTS = {"amqp": 5672, "amqps": 5671}
_UNESCAPED = re.compile(r"[@,;\s/]")  # in host or path: another URL, half a password, a bare /
_TIMEOUT = 2.0  # seconds for a node to take a connection, before the next one is asked
_LARGEST = "max_inbound_message_body_size"


def nodes(urls: str) -> list[str]:
    return re.split(r",\s*(?=amqps?://)", urls)


class Node:
    """What the URL of one node says, without percent signs."""

    def __init__(self, url: str) -> None:
        parts = urlsplit(url)
        self.url, self.scheme = url, parts.scheme
        self.place = parts.netloc.rpartition("@")[2]  # host and port as they are written
        self.host, self.port = parts.hostname or "", parts.port or _PORTS.get(parts.scheme, 0)
        self.user = unquote(parts.username or "guest")
        self.password = unquote(parts.password or "guest")
        self.vhost = unquote(parts.path[1:]) or "/"
        self.heartbeat = int(parse_qs(parts.query).get("heartbeat", [HEARTBEAT])[0])


def first_node(urls: str) -> Node:
    return Node(nodes(urls)[0])


def check_nodes(urls: str) -> None:
    """Raise `ValueError` if a URL is wrong. The message does not show it: it has a password."""
    for url in nodes(urls):
        try:
            parts = urlsplit(url)
            valid = parts.scheme in _PORTS and parts.hostname and parts.port != 0
            valid = valid and not _UNESCAPED.search(f"{parts.hostname}{parts.path[1:]}")
            # Else the query may be the rest of a password, whose words would be shown.
            if valid and ("@" in parts.netloc or "@" not in parts.query):
                _check_parameters(parts.query)
            parameters_of(url)
            if valid and not 2 <= Node(url).heartbeat <= 600:
                raise ParameterError("Its heartbeat must be 2 to 600 seconds.")
        except ParameterError:
            raise
        except Exception:  # pika raises whatever it meets; its words may hold the password
            valid = False
        if not valid:
            raise ValueError(
                "Must be amqp://user:password@host:port/vhost or amqps://…, with / in vhost as %2F."
            )


class ParameterError(ValueError):
    """A parameter of a URL, or a file that it names, cannot be used; the message has no secret."""


def _check_parameters(query: str) -> None:
    """Raise `ParameterError` if neither pika nor we support a parameter or its value."""
    for name, values in parse_qs(query).items():
        names_server = name == _SERVER and values != ["disable"]
        if name in _FILES or (name, *values) in _ALWAYS or names_server:
            continue
        if name in _OF_RABBITMQ:
            raise ParameterError(f"Its parameter {name} cannot be obeyed: {_OF_RABBITMQ[name]}.")
        try:
            pika.URLParameters(f"amqp://h/?{urlencode({name: values}, doseq=True)}")
        except Exception as error:  # pika raises whatever it meets
            raise ParameterError(f"Its parameter {name!r} cannot be used.") from error


def reachable(urls: str) -> str:
    """Return the URL of a random node that takes connections; of any if none does.

    If the `urls` are in a file, it is read again, now and for each later connection to this node.
    Raises `ValueError` if the file cannot be used.
    """
    candidates = [Node(url) for url in nodes(latest(urls))]
    shuffle(candidates)
    place = candidates[0].place
    if len(candidates) > 1:
        for node in candidates:
            with suppress(OSError), socket.create_connection((node.host, node.port), _TIMEOUT):
                place = node.place
                break

    def again() -> str:
        """Return the URL of the same node, or of another where it is not named any more."""
        now = nodes(latest(urls))
        return next((url for url in now if Node(url).place == place), now[0])

    return ReloadableUrl.read_by(again)


# Parameters of RabbitMQ's URIs that pika does not know.
_FILES = ("cacertfile", "certfile", "keyfile")
_SERVER = "server_name_indication"
_ALWAYS = ("verify", "verify_peer"), ("auth_mechanism", "plain")
_OF_RABBITMQ = {
    "verify": "certificates are always verified (verify_peer)",
    _SERVER: "the certificate's name is always verified",
    "auth_mechanism": "we log in with user and password (plain)",
    "connection_timeout": "a connect may take 10 seconds",
    "password": "the key's file must have none",
    "fail_if_no_peer_cert": "it is for servers",
    "depth": "OpenSSL decides how long a chain may be",
}


def parameters_of(url: str) -> pika.URLParameters:
    """Return pika's parameters for a node; raise `ValueError` if a file cannot be used.

    The broker's certificate is always verified: by the system's authorities, or by those that
    `cacertfile` holds; for the host of the URL, or for the name in `server_name_indication`.
    """
    parts = urlsplit(url)
    query = parse_qs(parts.query)
    files = {name: query.pop(name)[-1] for name in (*_FILES, _SERVER) if name in query}
    for name, _ in _ALWAYS:
        query.pop(name, None)
    result = pika.URLParameters(urlunsplit(parts._replace(query=urlencode(query, doseq=True))))
    if not files:
        return result
    if parts.scheme != "amqps":
        names = " and ".join(files)
        raise ParameterError(f"{names} are for TLS: the URL must begin with amqps://.")
    result.ssl_options = pika.SSLOptions(_context(*map(files.get, _FILES)), files.get(_SERVER))
    return result


def _context(cacertfile: str | None, certfile: str | None, keyfile: str | None) -> ssl.SSLContext:
    if (certfile is None) != (keyfile is None):
        raise ParameterError("certfile and keyfile go together: name both, or none.")
    for path in filter(None, (cacertfile, certfile, keyfile)):
        try:
            Path(path).open("rb").close()
        except OSError as error:
            raise ParameterError(f"{path} cannot be read: {error.strerror}.") from error
    try:
        context = ssl.create_default_context(cafile=cacertfile)
    except ssl.SSLError as error:
        raise ParameterError(f"There is no certificate in PEM form in {cacertfile}.") from error
    if certfile is not None:
        try:
            context.load_cert_chain(certfile, keyfile, _no_password)
        except ssl.SSLError as error:
            what = "are no certificate and its key, both in PEM form"
            raise ParameterError(f"{certfile} and {keyfile} {what}.") from error
    return context


def _no_password() -> str:
    """Answer for the terminal, at which OpenSSL would ask and wait."""
    raise ParameterError("The key is encrypted: write it without a password, readable by us alone.")


def parameters(url: str, name: str, heartbeat: int) -> pika.URLParameters:
    tolerate_bad_headers()
    try:
        result = parameters_of(url)
    except ParameterError as error:  # certificates that are being renewed may be back in a moment
        raise BrokerUnavailable(str(error).rstrip(".")) from error
    result.heartbeat = heartbeat
    result.blocked_connection_timeout = None  # an alarm is not a lost connection: wait
    result.socket_timeout = result.stack_timeout = CONNECT_TIMEOUT
    if hasattr(result, _LARGEST):  # from 1.5 on, a larger message ends the connection
        setattr(result, _LARGEST, 512 * 2**20)  # RabbitMQ allows no more
    result.client_properties = {"connection_name": name}
    return result


from worker.amqp.connection_errors import unavailable as unavailable  # noqa  TEMPORARY
