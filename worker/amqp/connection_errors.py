import re

from worker.runtime.exceptions import BrokerUnavailable

# Patterns of what pika, OpenSSL and the broker say, and what a person can do about it.
_ADVICE = {
    "Timeout (while|during)|attempt timed out": "it does not answer",
    "certificate has expired": "its certificate has expired: it needs a new one",
    "certificate is not valid for": "its certificate is for another host: AMQP_URL must name the"
    " host as the certificate does",
    "unable to get|self.signed certificate": "its certificate is of an authority that we do not"
    " know: name the authority's file, amqps://…?cacertfile=/path/ca.pem",
    # Python checks more from 3.13 on, and refuses what older guides made.
    r"certificate verify failed: (.+?) \(_ssl": "its certificate, or its authority's, is not as it"
    r" must be: \1. It has to be issued anew",
    "CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE": "it wants a certificate of ours: name one,"
    " amqps://…?certfile=/path/worker.pem&keyfile=/path/worker.key",
    "ALERT_(UNKNOWN_CA|(BAD|UNSUPPORTED)_CERTIFICATE|CERTIFICATE_(EXPIRED|REVOKED|UNKNOWN))": "it"
    " does not accept our certificate, AMQP_URL's certfile",
    "SSLEOFError": "it has broken TLS off: it is going down, or does not accept our certificate,"
    " AMQP_URL's certfile, or wants one",
    # RabbitMQ before 3.11 leaves out which right it is that a user has not.
    "^(ACCESS_REFUSED - access to .*)": r"\1: configure is needed to declare, read to consume or"
    " bind, write to publish",
    "WRONG_VERSION_NUMBER": "no TLS is spoken there: amqps:// is for another port, as a rule 5671",
}


def unavailable(reason: object) -> BrokerUnavailable:
    """Return the error with the innermost reason: pika wraps a refused connect several times."""
    code = getattr(reason, "reply_code", None)
    while True:
        causes = getattr(reason, "exceptions", None) or getattr(reason, "args", None)
        cause = getattr(reason, "exception", None) or (causes and causes[-1])
        if not isinstance(cause, Exception):
            break
        reason = cause
    text = str(getattr(reason, "reply_text", reason))
    matches = ((re.search(pattern, text), advice) for pattern, advice in _ADVICE.items())
    advices = (match.expand(advice) for match, advice in matches if match)
    return BrokerUnavailable(next(advices, text) or type(reason).__name__, code)
