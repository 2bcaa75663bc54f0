"""Parses and validates `AMQP_URL`, which names one or more cluster nodes and their TLS files."""

import re
import socket
import ssl
from contextlib import suppress
from pathlib import Path
from random import shuffle
from urllib.parse import parse_qs, unquote, urlencode, urlsplit, urlunsplit

import pika

from persistence.config.environment import ReloadableUrl, reload_url_if_from_file
from worker.amqp.pika_patches import patch_pika_to_encode_floats, patch_pika_to_tolerate_bad_headers
from worker.runtime.exceptions import BrokerUnavailable

CONNECT_TIMEOUT_SECONDS = 10.0  # for the TCP connection, and again for the AMQP handshake
NODE_PROBE_TIMEOUT_SECONDS = 2.0  # before the next node of the cluster is tried
DEFAULT_HEARTBEAT_SECONDS = 30  # unless the URL has `?heartbeat=`
MIN_HEARTBEAT_SECONDS = 2
MAX_HEARTBEAT_SECONDS = 600
RABBITMQ_MAX_MESSAGE_BYTES = 512 * 2**20

_DEFAULT_PORT_BY_SCHEME = {"amqp": 5672, "amqps": 5671}
# In a host or virtual host, these indicate a second URL, part of a password, or an unescaped `/`.
_UNESCAPED_URL_DELIMITER_PATTERN = re.compile(r"[@,;\s/]")
_PIKA_BODY_LIMIT_ATTRIBUTE = "max_inbound_message_body_size"

# Query parameters of RabbitMQ's URI specification that pika does not know.
_TLS_FILE_URL_PARAMETERS = ("cacertfile", "certfile", "keyfile")
_TLS_SERVER_NAME_URL_PARAMETER = "server_name_indication"
_ONLY_ALLOWED_URL_PARAMETER_VALUES = {"verify": "verify_peer", "auth_mechanism": "plain"}
_UNSUPPORTED_URL_PARAMETER_REASONS = {
    "verify": "certificates are always verified (verify_peer)",
    _TLS_SERVER_NAME_URL_PARAMETER: "the certificate's name is always verified",
    "auth_mechanism": "the worker logs in with user and password (plain)",
    "connection_timeout": "the timeout is always 10 seconds",
    "password": "the key file must not be encrypted",
    "fail_if_no_peer_cert": "it applies only to servers",
    "depth": "OpenSSL decides how long a chain may be",
}


class ParameterError(ValueError):
    """A URL's query parameter, or a file that it names, is invalid. The message has no secret."""


class ParsedAmqpUrl:
    """The parts of one RabbitMQ node's URL, percent-decoded and with defaults filled in."""

    def __init__(self, url: str) -> None:
        parts = urlsplit(url)
        self.url = url
        self.scheme = parts.scheme
        self.host_and_port = parts.netloc.rpartition("@")[2]  # exactly as written in the URL
        self.host = parts.hostname or ""
        self.port = parts.port or _DEFAULT_PORT_BY_SCHEME.get(parts.scheme, 0)
        self.user = unquote(parts.username or "guest")
        self.password = unquote(parts.password or "guest")
        self.vhost = unquote(parts.path[1:]) or "/"
        self.heartbeat = int(parse_qs(parts.query).get("heartbeat", [DEFAULT_HEARTBEAT_SECONDS])[0])


def split_amqp_urls(urls: str) -> list[str]:
    """Split a comma-separated list of AMQP URLs."""
    return re.split(r",\s*(?=amqps?://)", urls)


def parse_first_amqp_url(urls: str) -> ParsedAmqpUrl:
    """Parse the first URL of a comma-separated list of AMQP URLs."""
    return ParsedAmqpUrl(split_amqp_urls(urls)[0])


def validate_amqp_urls(urls: str) -> None:
    """Raise `ValueError` if any AMQP URL in the list is invalid. The message omits the URL."""
    for url in split_amqp_urls(urls):
        try:
            is_valid = _is_well_formed_amqp_url(url)
        except ParameterError:
            raise
        except Exception:  # pika raises many types, and their messages may contain the password.
            is_valid = False
        if not is_valid:
            raise ValueError(
                "Must be amqp://user:password@host:port/vhost or amqps://…, with / in vhost as %2F."
            )


def _is_well_formed_amqp_url(url: str) -> bool:
    """Return whether one AMQP URL is well formed. Raises `ParameterError` for a bad parameter."""
    parts = urlsplit(url)
    is_well_formed = bool(
        parts.scheme in _DEFAULT_PORT_BY_SCHEME
        and parts.hostname
        and parts.port != 0
        and not _UNESCAPED_URL_DELIMITER_PATTERN.search(f"{parts.hostname}{parts.path[1:]}")
    )
    # After an unescaped `?` in a password, an error about the query would reveal the rest of it.
    query_may_hold_password = "@" in parts.query and "@" not in parts.netloc
    if is_well_formed and not query_may_hold_password:
        _check_amqp_url_query_parameters(parts.query)
    pika_parameters_from_url(url)
    if (
        is_well_formed
        and not MIN_HEARTBEAT_SECONDS <= ParsedAmqpUrl(url).heartbeat <= MAX_HEARTBEAT_SECONDS
    ):
        raise ParameterError(
            f"Its heartbeat must be {MIN_HEARTBEAT_SECONDS} to {MAX_HEARTBEAT_SECONDS} seconds."
        )
    return is_well_formed


def _check_amqp_url_query_parameters(query: str) -> None:
    """Raise `ParameterError` for a parameter or value that neither pika nor the worker supports."""
    for name, values in parse_qs(query).items():
        is_server_name = name == _TLS_SERVER_NAME_URL_PARAMETER and values != ["disable"]
        has_fixed_value = values == [_ONLY_ALLOWED_URL_PARAMETER_VALUES.get(name)]
        if name in _TLS_FILE_URL_PARAMETERS or has_fixed_value or is_server_name:
            continue
        if name in _UNSUPPORTED_URL_PARAMETER_REASONS:
            reason = _UNSUPPORTED_URL_PARAMETER_REASONS[name]
            raise ParameterError(f"Its parameter {name} is not supported: {reason}.")
        try:
            pika.URLParameters(f"amqp://h/?{urlencode({name: values}, doseq=True)}")
        except Exception as error:  # pika has no common exception class for this.
            raise ParameterError(f"Its parameter {name!r} cannot be used.") from error


def choose_reachable_broker_url(urls: str) -> str:
    """Return the URL of a random node that accepts TCP connections, or of any node if none does.

    If the URLs come from a file, it is read again now, and for each later connection to this node.
    Raises `ValueError` if the file cannot be used.
    """
    candidates = [ParsedAmqpUrl(url) for url in split_amqp_urls(reload_url_if_from_file(urls))]
    shuffle(candidates)
    chosen = candidates[0]
    if len(candidates) > 1:
        for node in candidates:
            address = (node.host, node.port)
            with suppress(OSError), socket.create_connection(address, NODE_PROBE_TIMEOUT_SECONDS):
                chosen = node
                break

    def reload_node_url() -> str:
        """Reload the AMQP URLs; return that of the node in use, or the first if it is gone."""
        current_urls = split_amqp_urls(reload_url_if_from_file(urls))
        same_node = (
            url for url in current_urls if ParsedAmqpUrl(url).host_and_port == chosen.host_and_port
        )
        return next(same_node, current_urls[0])

    return ReloadableUrl.from_loader(reload_node_url)


def build_connection_parameters(url: str, name: str, heartbeat: int) -> pika.URLParameters:
    """Build pika's parameters for a named connection of the worker, and patch pika's decoder."""
    patch_pika_to_tolerate_bad_headers()
    patch_pika_to_encode_floats()
    try:
        parameters = pika_parameters_from_url(url)
    except ParameterError as error:  # A certificate may be missing only while it is renewed.
        raise BrokerUnavailable(str(error).rstrip(".")) from error
    parameters.heartbeat = heartbeat
    parameters.blocked_connection_timeout = None  # Wait out a memory or disk alarm.
    parameters.socket_timeout = CONNECT_TIMEOUT_SECONDS
    parameters.stack_timeout = CONNECT_TIMEOUT_SECONDS
    if hasattr(parameters, _PIKA_BODY_LIMIT_ATTRIBUTE):
        # From pika 1.5 on, a message above this limit closes the connection.
        setattr(parameters, _PIKA_BODY_LIMIT_ATTRIBUTE, RABBITMQ_MAX_MESSAGE_BYTES)
    parameters.client_properties = {"connection_name": name}
    return parameters


def pika_parameters_from_url(url: str) -> pika.URLParameters:
    """Convert one node's URL to pika's parameters. Raises `ValueError` for an unusable TLS file.

    The broker's certificate is always verified, against the system's authorities or those in
    `cacertfile`. It must be issued for the URL's host, or for `server_name_indication`.
    """
    parts = urlsplit(url)
    query = parse_qs(parts.query)
    tls_names = (*_TLS_FILE_URL_PARAMETERS, _TLS_SERVER_NAME_URL_PARAMETER)
    tls = {name: query.pop(name)[-1] for name in tls_names if name in query}
    for name in _ONLY_ALLOWED_URL_PARAMETER_VALUES:
        query.pop(name, None)
    url_for_pika = urlunsplit(parts._replace(query=urlencode(query, doseq=True)))
    parameters = pika.URLParameters(url_for_pika)
    if not tls:
        return parameters
    if parts.scheme != "amqps":
        names = " and ".join(tls)
        raise ParameterError(f"{names} are for TLS: the URL must begin with amqps://.")
    context = _create_tls_context(tls.get("cacertfile"), tls.get("certfile"), tls.get("keyfile"))
    parameters.ssl_options = pika.SSLOptions(context, tls.get(_TLS_SERVER_NAME_URL_PARAMETER))
    return parameters


def _create_tls_context(
    cacertfile: str | None, certfile: str | None, keyfile: str | None
) -> ssl.SSLContext:
    """Load the CA and client certificates. Raises `ParameterError` if a file cannot be used."""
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
            context.load_cert_chain(certfile, keyfile, password=_reject_encrypted_tls_key)
        except ssl.SSLError as error:
            raise ParameterError(
                f"{certfile} and {keyfile} must be a certificate and its key, both in PEM form."
            ) from error
    return context


def _reject_encrypted_tls_key() -> str:
    """Raise an error when OpenSSL needs a password, so that it does not prompt on the terminal."""
    raise ParameterError(
        "The key is encrypted: store it without a password, readable only by the worker."
    )
