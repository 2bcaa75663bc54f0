"""Private throwaway clusters of an installed PostgreSQL."""

import os
import pwd
import re
import shutil
import signal
from collections.abc import Mapping
from pathlib import Path
from typing import Any, LiteralString

import psycopg
from psycopg import sql

from tools.processes import as_user, start_on_a_free_port
from worker.tooling.dev.ports import LOOPBACK, find_free_port
from worker.tooling.dev.processes import ServerFailed, ServerProcess, run_program, wait_until_ready

_HOMES = ("usr/lib/postgresql/*/bin", "usr/pgsql-*/bin", "opt/homebrew/opt/postgresql@*/bin")


def postgresql_programs() -> Path | None:
    """Return the folder of an installed PostgreSQL's server programs, the newest one's."""
    found = [folder for pattern in _HOMES for folder in Path("/").glob(pattern)]
    on_path = shutil.which("initdb")
    if on_path:
        found.append(Path(on_path).resolve().parent)
    complete = [f for f in found if (f / "initdb").exists() and (f / "postgres").exists()]
    return max(complete, key=_version, default=None)


def _version(folder: Path) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", str(folder))]


def server_user() -> str | None:
    """Return the system user PostgreSQL has to run as: it refuses to run as root."""
    if os.geteuid() != 0:
        return None
    users = {entry.pw_name for entry in pwd.getpwall()}
    return "postgres" if "postgres" in users else "nobody"


class PostgreSQLCluster:
    """One cluster with its own data folder and port, on the loopback interface only.

    `folder` holds data and log. As root, the server runs as the user `postgres`, who has to be
    able to reach the folder: make it with `tools.servers.server_folder`, not below a private one.
    `settings` are server settings, e.g. {"max_connections": "20"}; fsync is on.
    """

    def __init__(
        self, folder: Path, port: int | None = None, settings: Mapping[str, str] | None = None
    ) -> None:
        programs = postgresql_programs()
        if programs is None:
            raise ServerFailed("PostgreSQL is not installed.")
        self._programs = programs
        self._folder = folder.resolve()
        self._user = server_user()
        self._any_port = port is None
        self._port = port or find_free_port()
        self._settings = dict(settings or {})
        self._server: ServerProcess | None = None

    @property
    def port(self) -> int:
        return self._port

    @property
    def pid(self) -> int:
        """The process id of the postmaster."""
        if self._server is None:
            raise ServerFailed("This PostgreSQL cluster is not running.")
        return self._server.pid

    def url(self, database: str = "postgres") -> str:
        """Return an SQLAlchemy URL."""
        return f"postgresql+psycopg://postgres@{LOOPBACK}:{self._port}/{database}"

    def create_database(self, name: str) -> str:
        """Create an empty database and return its URL."""
        with self._connect() as connection:
            connection.execute(sql.SQL("CREATE DATABASE {}").format(sql.Identifier(name)))
        return self.url(name)

    def start(self, timeout: float = 60) -> None:
        """Start the cluster, or start it again on its old data; return when it answers."""
        if not (self._folder / "data" / "PG_VERSION").exists():
            self._initialise()
        start_on_a_free_port(lambda: self._start(timeout), self._change_port)

    def start_as_standby(self, primary_port: int, name: str, stream_port: int) -> None:
        """Replace the data of this stopped cluster by a copy of a primary's, and follow that.

        `name` becomes the standby's `application_name`. It reads the primary's log from
        `stream_port`, which is `primary_port` or that of a proxy.
        """
        self._make_folder()
        data = self._folder / "data"
        if data.exists():
            shutil.rmtree(data)
        login = f"host={LOOPBACK} user=postgres application_name={name}"
        words = [
            *(f"{self._programs}/pg_basebackup", f"--dbname={login} port={primary_port}"),
            *(f"--pgdata={data}", "--write-recovery-conf", "--checkpoint=fast", "--no-sync"),
        ]
        run_program(words, _environment(), cwd="/", timeout=120, **as_user(self._user))
        with (data / "postgresql.auto.conf").open("a") as settings:
            settings.write(f"primary_conninfo = '{login} port={stream_port}'\n")
        self.start()

    def promote(self) -> None:
        """Make this standby a primary, and return when it takes writes."""
        if self.query("SELECT pg_promote()") != [(True,)]:
            raise ServerFailed("The PostgreSQL standby was not promoted within a minute.")

    def configure(self, name: str, value: str) -> None:
        """Change a setting of the running server. Its sessions follow a moment later."""
        with self._connect() as connection:
            statement = sql.SQL("ALTER SYSTEM SET {} = {}")
            connection.execute(statement.format(sql.Identifier(name), sql.Literal(value)))
            connection.execute("SELECT pg_reload_conf()")

    def query(self, statement: LiteralString) -> list[tuple[Any, ...]]:
        """Return the rows of a query, asked as the superuser in the database `postgres`."""
        with self._connect() as connection:
            return connection.execute(statement).fetchall()

    def stop(self) -> None:
        """Stop the cluster in order: sessions are ended, everything is written."""
        self._end(signal.SIGINT)

    def kill(self) -> None:
        """End it at once and without a checkpoint, as in a crash; `start` recovers.

        Not SIGKILL: that would leave sessions running for a moment, and shared memory behind.
        """
        self._end(signal.SIGQUIT)

    def _change_port(self) -> bool:
        if self._any_port:
            self._port = find_free_port()
        return self._any_port

    def _end(self, by: signal.Signals) -> None:
        if self._server is not None:
            self._server.stop(by)
            self._server = None

    def _start(self, timeout: float) -> None:
        log = self._folder / "output.log"
        options = {
            "port": str(self._port),
            "listen_addresses": LOOPBACK,
            "unix_socket_directories": "",
            **self._settings,
        }
        arguments: list[str | Path] = [self._programs / "postgres", "-D", self._folder / "data"]
        for name, value in options.items():
            arguments += ["-c", f"{name}={value}"]
        user = as_user(self._user)
        self._server = ServerProcess(arguments, log, _environment(), signal.SIGQUIT, **user)
        wait_until_ready(self._answers, self._server, "PostgreSQL", log, timeout)

    def _make_folder(self) -> None:
        self._folder.mkdir(parents=True, exist_ok=True)
        if self._user is not None:
            shutil.chown(self._folder, self._user)

    def _initialise(self) -> None:
        self._make_folder()
        words = [
            *(f"{self._programs}/initdb", f"--pgdata={self._folder}/data", "--no-sync"),
            *("--username=postgres", "--auth=trust", "--encoding=UTF8", "--no-locale"),
        ]
        run_program(words, _environment(), cwd="/", **as_user(self._user))

    def _answers(self) -> bool:
        try:
            self._connect().close()
        except psycopg.OperationalError:
            return False
        return True

    def _connect(self) -> psycopg.Connection:
        conninfo = f"host={LOOPBACK} port={self._port} user=postgres dbname=postgres"
        return psycopg.connect(conninfo, autocommit=True, connect_timeout=2)


def _environment() -> dict[str, str]:
    # What the parent has set for another PostgreSQL must not reach this one.
    mine = {k: v for k, v in os.environ.items() if not k.startswith("PG")}
    return {**mine, "LC_ALL": "C.UTF-8"}
