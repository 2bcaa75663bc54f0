"""Checks: readiness."""

from http.client import HTTPConnection, HTTPException

from worker.doctor.findings import PROCESSES, Findings
from worker.settings import Settings

MOST = 65  # ports in a row that `run` uses
PATIENCE = 5.0  # seconds for an answer
_EVERYWHERE = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # noqa: S104 - asked, not listened to


def examine_readiness(settings: Settings) -> Findings:
    """Ask one port after the other until nobody is there; a process elsewhere is not asked."""
    if settings.http_port is None:
        return
    host = _EVERYWHERE.get(settings.http_host, settings.http_host).strip("[]")
    for port in range(settings.http_port, min(settings.http_port + MOST, 2**16)):
        if (reasons := _why_not_ready(host, port)) is None:
            return
        if reasons:
            sentence = f"The process at port {port} is not ready: {'; '.join(reasons)}."
            yield PROCESSES.wrong(sentence, "Its log says more: docs/operations.md.")
        else:
            yield PROCESSES.ok(f"The process at port {port} is ready.")


def _why_not_ready(host: str, port: int) -> list[str] | None:
    """Return its reasons, none where it is ready; None where nobody answers."""
    connection = HTTPConnection(host, port, timeout=PATIENCE)
    try:
        connection.request("GET", "/readyz")
        answer = connection.getresponse()
        reasons = answer.read(4096).decode(errors="backslashreplace")
    except TimeoutError:
        return [f"no answer within {PATIENCE:g} s"]
    except (OSError, HTTPException):
        return None
    finally:
        connection.close()
    return [] if answer.status == 200 else reasons.strip().splitlines()
