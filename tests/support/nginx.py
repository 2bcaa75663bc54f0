"""Run a private nginx on loopback."""

import os
import shutil
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support.waiting import wait_for
from tools.example.stage import answers
from tools.packages import found_or_installed
from worker.tooling.dev.processes import ServerProcess

# A single process keeps our user, and so can read the test's folder.
_CONFIGURATION = """
daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {{}}
http {{
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    server {{
        listen 127.0.0.1:{port};
        {location}
    }}
}}
"""


@contextmanager
def nginx(folder: Path, port: int, location: str) -> Iterator[None]:
    """Serve a `location` block on this port, with all files of nginx in `folder`."""
    program = found_or_installed(_find_program, "nginx-light", "nginx")
    configuration = folder / "nginx.conf"
    configuration.write_text(_CONFIGURATION.format(port=port, location=location))
    log = folder / "nginx.log"
    process = ServerProcess([program, "-p", folder, "-c", configuration], log, {}, signal.SIGTERM)
    try:
        wait_for(lambda: not process.running or answers(f"http://127.0.0.1:{port}"), "nginx")
        assert process.running, log.read_text()
        yield
    finally:
        process.stop()


def _find_program() -> str | None:
    return shutil.which("nginx", path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin"]))
