"""The part `memory`: the size of a task process whose tasks leave large garbage."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

from benchmarks.constants import Garbage, HandlerBase
from benchmarks.servers import Servers
from benchmarks.systems import system_with_garbage
from benchmarks.tasks import sample_backlog
from benchmarks.throughput import Progress
from benchmarks.workload import Workload

TASK_COUNT = 5000
EARLY_TASK_COUNT = 1000
DOCUMENT = b"x" * 10**6


@dataclass(frozen=True)
class MemoryMeasurement:
    """The most resident memory of a task process up to `EARLY_TASK_COUNT` results, and in all."""

    early_peak_bytes: int
    peak_bytes: int


def measure_memory(
    base: HandlerBase, garbage: Garbage, entities: int, servers: Servers, progress: Progress
) -> MemoryMeasurement:
    """Let one task process work off a backlog."""
    with _running_provider() as url:
        system = system_with_garbage(base, garbage, url)
        samples = sample_backlog(system, Workload(TASK_COUNT, entities), servers, progress)
    early = next(each for each in samples if each.finished_count >= EARLY_TASK_COUNT)
    return MemoryMeasurement(early.peak_bytes, samples[-1].peak_bytes)


class _Provider(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        self._answer(DOCUMENT)

    def do_POST(self) -> None:
        self._answer(b"{}")

    def _answer(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *arguments: object) -> None:
        """Write no line for each request."""


@contextmanager
def _running_provider() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), _Provider) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
