"""A PostgreSQL on demand, found as `tools.rabbitmq` finds a RabbitMQ, and what both share."""

import os
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from persistence.config.environment import parse_database_url
from tools.packages import Say, found_or_installed, in_silence, install_rabbitmq
from tools.postgresql import PostgreSQLCluster, postgresql_programs, server_user
from worker.tooling.dev.processes import interrupt_on_termination_signals
from worker.tooling.dev.servers import (
    ADMIN_NAME_AND_PASSWORD,
    is_docker_compose_available,
    run_compose_service,
)

_MAKE_ADMIN = (
    *("psql", "--username=postgres", "--command"),
    f"CREATE ROLE {ADMIN_NAME_AND_PASSWORD} SUPERUSER LOGIN PASSWORD '{ADMIN_NAME_AND_PASSWORD}'",
)


@contextmanager
def postgresql(say: Say = in_silence) -> Iterator[str]:
    """Yield the SQLAlchemy URL of a database next to which others may be created."""
    with interrupt_on_termination_signals():
        url = os.environ.get("DATABASE_URL", "")
        if url.startswith("postgres"):
            say("Using the PostgreSQL of DATABASE_URL")
            yield parse_database_url(url).render_as_string(hide_password=False)
        elif is_docker_compose_available():
            say("Starting PostgreSQL with Docker Compose")
            with run_compose_service("database", _MAKE_ADMIN) as address:
                yield f"postgresql+psycopg://{address}/component"
        else:
            with _private_postgresql(say) as cluster:
                yield cluster.url()


def install_programs(say: Say = in_silence) -> None:
    """Make sure that the programs of both are there, for who starts nodes and clusters himself."""
    install_rabbitmq(say)
    _install_postgresql(say)


@contextmanager
def server_folder(name: str) -> Iterator[Path]:
    """Yield a new folder that server users can reach, and remove it at the end."""
    base = None
    if server_user() and not _everybody_may_enter(Path(tempfile.gettempdir())):
        base = "/tmp"
    folder = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=base))
    folder.chmod(0o711)  # may be passed through, not listed
    try:
        yield folder
    finally:
        shutil.rmtree(folder)


@contextmanager
def _private_postgresql(say: Say) -> Iterator[PostgreSQLCluster]:
    _install_postgresql(say)
    say("Starting a private PostgreSQL")
    with server_folder("postgresql") as folder:
        cluster = PostgreSQLCluster(folder)
        try:
            cluster.start()
            yield cluster
        finally:
            cluster.kill()


def _install_postgresql(say: Say) -> None:
    found_or_installed(postgresql_programs, "postgresql", "PostgreSQL", "DATABASE_URL", say)


def _everybody_may_enter(folder: Path) -> bool:
    return all(path.stat().st_mode & 0o001 for path in (folder, *folder.parents))
