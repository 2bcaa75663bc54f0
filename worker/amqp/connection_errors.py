"""Translates connection errors of pika, OpenSSL and RabbitMQ into messages with a remedy."""

import re

from worker.runtime.exceptions import BrokerUnavailable

# The first pattern that matches an error's text selects the message, which may use its groups.
_ADVICE_BY_ERROR_PATTERN = {
    "Timeout (while|during)|attempt timed out": "it does not answer",
    "certificate has expired": "the broker's certificate has expired: renew it",
    "certificate is not valid for": (
        "the broker's certificate is for another host: use the certificate's host name in AMQP_URL"
    ),
    "unable to get|self.signed certificate": (
        "the broker's certificate is from an unknown authority: name the authority's file,"
        " amqps://…?cacertfile=/path/ca.pem"
    ),
    # Python is stricter from 3.13 on, and rejects certificates made by following older guides.
    r"certificate verify failed: (.+?) \(_ssl": (
        r"the broker's certificate, or its authority's, is invalid: \1. Issue a new one"
    ),
    "CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE": (
        "the broker requires a client certificate: name one,"
        " amqps://…?certfile=/path/worker.pem&keyfile=/path/worker.key"
    ),
    "ALERT_(UNKNOWN_CA|(BAD|UNSUPPORTED)_CERTIFICATE|CERTIFICATE_(EXPIRED|REVOKED|UNKNOWN))": (
        "the broker does not accept our certificate, AMQP_URL's certfile"
    ),
    "SSLEOFError": (
        "the broker closed the TLS connection: it is shutting down, or does not accept our"
        " certificate, AMQP_URL's certfile, or requires one"
    ),
    # RabbitMQ before 3.11 does not say which permission is missing.
    "^(ACCESS_REFUSED - access to .*)": (
        r"\1: configure is needed to declare, read to consume or bind, write to publish"
    ),
    "WRONG_VERSION_NUMBER": "this port does not use TLS: amqps:// needs the TLS port, usually 5671",
}


def translate_pika_error(error: object) -> BrokerUnavailable:
    """Convert pika's reason for a closed connection or channel to a `BrokerUnavailable`."""
    code = getattr(error, "reply_code", None)
    cause = _find_innermost_cause(error)
    text = str(getattr(cause, "reply_text", cause))
    for pattern, advice in _ADVICE_BY_ERROR_PATTERN.items():
        match = re.search(pattern, text)
        if match:
            return BrokerUnavailable(match.expand(advice), code)
    return BrokerUnavailable(text or type(cause).__name__, code)


def _find_innermost_cause(error: object) -> object:
    """Unwrap the layers of exceptions that pika puts around a failed connection attempt."""
    while True:
        nested = getattr(error, "exceptions", None) or getattr(error, "args", None)
        cause = getattr(error, "exception", None) or (nested and nested[-1])
        if not isinstance(cause, Exception):
            return error
        error = cause
