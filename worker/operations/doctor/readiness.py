"""Checks of the `/readyz` endpoints of the worker processes on this machine."""

from http import HTTPStatus
from http.client import HTTPConnection, HTTPException

from worker.operations.doctor.findings import PROCESSES_CHECK_SUBJECT, FindingIterator
from worker.settings import Settings

MAX_READINESS_PORTS_TO_PROBE = 65  # The processes of `worker run` use at most this many.
READINESS_TIMEOUT_SECONDS = 5.0
MAX_READINESS_RESPONSE_BYTES = 4096
_LOOPBACK_BY_WILDCARD_ADDRESS = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - not bound


def check_readiness_endpoints(settings: Settings) -> FindingIterator:
    """Request `/readyz` on consecutive ports from `HTTP_PORT`, up to the first closed port.

    Processes on other machines are not checked.
    """
    if settings.http_port is None:
        return
    host = _LOOPBACK_BY_WILDCARD_ADDRESS.get(settings.http_host, settings.http_host).strip("[]")
    end_port = min(settings.http_port + MAX_READINESS_PORTS_TO_PROBE, 2**16)
    for port in range(settings.http_port, end_port):
        connection = HTTPConnection(host, port, timeout=READINESS_TIMEOUT_SECONDS)
        try:
            problems = _fetch_readiness_problems(connection)
        except (OSError, HTTPException):
            return
        if problems:
            sentence = f"The process at port {port} is not ready. Reason: {'; '.join(problems)}."
            yield PROCESSES_CHECK_SUBJECT.wrong(
                sentence, "Check the log of that process. See docs/how-to/runbooks.md."
            )
        else:
            yield PROCESSES_CHECK_SUBJECT.ok(f"The process at port {port} is ready.")


def _fetch_readiness_problems(connection: HTTPConnection) -> list[str]:
    """Return the reasons why a process is not ready, or an empty list if it is ready.

    Closes the connection. Raises `OSError` or `HTTPException` if no HTTP server answers.
    """
    try:
        connection.request("GET", "/readyz")
        response = connection.getresponse()
        body = response.read(MAX_READINESS_RESPONSE_BYTES).decode(errors="backslashreplace")
    except TimeoutError:
        return [f"no answer within {READINESS_TIMEOUT_SECONDS:g} s"]
    finally:
        connection.close()
    if response.status == HTTPStatus.OK:
        return []
    return body.strip().splitlines()
