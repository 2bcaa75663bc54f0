"""A private Prometheus that scrapes what it is told to, and promtool, which tries alert rules."""

import os
import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

from tools.packages import found_or_installed
from tools.servers import server_folder
from worker.tooling.dev.ports import LOOPBACK, find_free_port
from worker.tooling.dev.processes import ServerProcess, wait_until_ready

_EVERY = "1s"  # between two scrapes. It is also their timeout, even on a busy machine.
_CONFIGURATION = """\
global: {{scrape_interval: {every}, scrape_timeout: {every}, evaluation_interval: {every}}}
rule_files: ["{rules}"]
scrape_configs:
  - job_name: component
    static_configs: [{{targets: {targets}}}]
"""


def programs() -> tuple[str, str]:
    """Return the paths of prometheus and promtool, installed if need be."""
    promtool = found_or_installed(lambda: shutil.which("promtool"), "prometheus", "Prometheus")
    prometheus = shutil.which("prometheus")
    assert prometheus is not None
    return prometheus, promtool


@contextmanager
def prometheus(ports: Sequence[int], rules: Path) -> Iterator[str]:
    """Yield the address of a Prometheus that scrapes these ports and evaluates these rules."""
    program, _ = programs()
    port = find_free_port()
    address = f"http://{LOOPBACK}:{port}"
    with server_folder("prometheus") as folder:
        configuration, log = folder / "prometheus.yml", folder / "prometheus.log"
        targets = [f"{LOOPBACK}:{scraped}" for scraped in ports]
        configuration.write_text(
            _CONFIGURATION.format(every=_EVERY, rules=rules.resolve(), targets=targets)
        )
        arguments = [
            program,
            f"--config.file={configuration}",
            f"--storage.tsdb.path={folder / 'data'}",
            f"--web.listen-address={LOOPBACK}:{port}",
        ]
        server = ServerProcess(arguments, log, os.environ)
        try:
            wait_until_ready(lambda: _answers(f"{address}/-/ready"), server, "Prometheus", log, 30)
            yield address
        finally:
            server.stop()


def _answers(page: str) -> bool:
    with suppress(OSError):
        try:
            answer = urlopen(page, timeout=2)
        except HTTPError as error:
            answer = error
        with answer:
            return bool(answer.status == 200)
    return False
