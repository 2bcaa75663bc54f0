"""A private PgBouncer in front of a PostgreSQL, for who wants to see what a pooler does to us."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from urllib.parse import unquote, urlsplit

import psycopg

from tools.packages import found_or_installed
from tools.postgresql import server_user
from tools.processes import as_user
from tools.servers import server_folder
from worker.tooling.dev.ports import LOOPBACK, find_free_port
from worker.tooling.dev.processes import ServerProcess, wait_until_ready

_PLACES = f"{os.environ.get('PATH', '')}:/usr/sbin:/usr/local/sbin"


@contextmanager
def pgbouncer(url: str, pool_mode: str, pool_size: int = 20, ignored: str = "") -> Iterator[str]:
    """Yield the URL by which the database of that URL is reached through a pooler.

    `ignored`: parameters of connections that it leaves out.
    """
    program = _program()
    target, port, user = urlsplit(url), find_free_port(), server_user()
    pooled = f"postgresql+psycopg://anybody@{LOOPBACK}:{port}{target.path}"
    with server_folder("pgbouncer") as folder:
        configuration, log = folder / "pgbouncer.ini", folder / "pgbouncer.log"
        more = f"ignore_startup_parameters = {ignored}\n" if ignored else ""
        configuration.write_text(_configuration(url, port, pool_mode, pool_size) + more)
        configuration.chmod(0o600)
        if user:
            shutil.chown(configuration, user)
        server = ServerProcess([program, configuration], log, os.environ, **as_user(user))
        try:
            wait_until_ready(lambda: _answers(pooled), server, "PgBouncer", log, 30)
            yield pooled
        finally:
            server.stop()


def _program() -> str:
    return found_or_installed(
        lambda: shutil.which("pgbouncer", path=_PLACES), "pgbouncer", "PgBouncer"
    )


def _configuration(url: str, port: int, pool_mode: str, pool_size: int) -> str:
    target = urlsplit(url)
    place = {"host": target.hostname, "port": target.port or 5432, "user": target.username}
    if target.password:
        place["password"] = unquote(target.password)
    return f"""
[databases]
* = {" ".join(f"{name}={value}" for name, value in place.items())}
[pgbouncer]
listen_addr = {LOOPBACK}
listen_port = {port}
unix_socket_dir =
auth_type = any
admin_users = anybody
pool_mode = {pool_mode}
default_pool_size = {pool_size}
"""


def _answers(url: str) -> bool:
    with suppress(psycopg.OperationalError):
        psycopg.connect(url.replace("+psycopg", ""), connect_timeout=2).close()
        return True
    return False
