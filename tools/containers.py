"""The Dockerfile and docker-compose.yml, run for real: `make containers`.

Where a Docker engine runs, it is used as it is; else one of our own is put up (`tools/engine.py`),
as root on Debian, with base images that are made once and kept.
"""

import os
import re
import secrets
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from time import monotonic

from tools.engine import engine
from tools.servers import server_folder
from tools.workers import ROOT
from worker.tooling.dev import servers
from worker.tooling.dev.ports import find_free_port
from worker.tooling.dev.processes import ServerFailed, interrupt_on_termination_signals

Words = Callable[..., list[str]]
OURS = ("migrate", "consumer", "relay", "tasks")
SCALE = ("--scale", "consumer=2")
LOAD_TIME_ZONE = "import zoneinfo; zoneinfo.ZoneInfo('Europe/Prague')"
PATIENCE = 180  # seconds until all is healthy


class Stage:
    """The services of docker-compose.yml, under a project name of their own."""

    def __init__(self, docker: Words, near: Words) -> None:
        """`docker`, `near`: the words that run docker, or a program near the published ports."""
        self._docker, self._near = docker, near
        self._project = f"containers-{secrets.token_hex(4)}"
        ports = ("BROKER_PORT", "MANAGEMENT_PORT", "DATABASE_PORT", "CONSOLE_PORT")
        self._settings = {
            "TAG": self._project,
            "COMPOSE_PROFILES": "tasks",
            **{name: str(find_free_port()) for name in ports},
            **servers.generate_compose_passwords(),
        }

    def compose(self, *arguments: str) -> str:
        return self.docker("compose", "--project-name", self._project, *arguments)

    def docker(self, *arguments: str, code: int = 0) -> str:
        """Run docker to its end; return what it printed, raise `ServerFailed` at another code."""
        return _run(self._docker(*arguments), self._settings, code)

    def up(self) -> set[str]:
        """Start what does not run, wait until all is healthy, and return the containers' ids."""
        self.compose("up", "--build", "--detach", "--wait", "--wait-timeout", str(PATIENCE), *SCALE)
        return set(self.compose("ps", "--all", "--quiet").split())

    def recover(self) -> None:
        """Wait until all is healthy again.

        Docker gives up at once where a process is unhealthy, as each is that was without the broker
        for half a minute; it is healthy when it is asked the next time.
        """
        deadline = monotonic() + PATIENCE
        while True:
            try:
                self.compose("up", "--no-recreate", "--detach", "--wait", *SCALE)
            except ServerFailed:
                if monotonic() > deadline:
                    raise
            else:
                return

    def apply(self, number: int, user: str, password: str) -> str:
        """Publish commands and wait for the event of each; `password`: the name of its setting."""
        port, password = self._settings["BROKER_PORT"], self._settings[password]
        url = f"amqp://{user}:{password}@127.0.0.1:{port}/%2F"
        traffic = [sys.executable, "-m", "tools.traffic", str(number)]
        return _run(self._near(*traffic), {"AMQP_URL": url}).strip()

    def users(self) -> str:
        """Return as whom our processes work; raise `ServerFailed` where one could do anything."""
        query = "SELECT DISTINCT usename FROM pg_stat_activity WHERE client_addr IS NOT NULL"
        sql = ("psql", "--username=postgres", "--no-align", "--tuples-only", "--command", query)
        roles = set(self.compose("exec", "-T", "database", *sql).split())
        listing = ("rabbitmqctl", "--quiet", "--no-table-headers", "list_users")
        users = self.compose("exec", "-T", "broker", *listing).strip()
        if not roles or roles - {"component_worker", "component_reader"} or "admin" in users:
            raise ServerFailed(f"Somebody may do more than he should: {roles}, {users}")
        return f"of the database {', '.join(roles)}; of the broker {' '.join(users.split())}"

    def without_settings(self) -> str:
        """Return what the image says where DATABASE_URL was forgotten."""
        image = f"ddd-component:{self._project}"
        said = self.docker("run", "--rm", "--read-only", image, code=1).strip()
        if not re.fullmatch("Error: .*DATABASE_URL.*", said):
            raise ServerFailed(f"Without settings the image does not say what it lacks: {said}")
        return said

    def exit_codes(self) -> str:
        """Return how our own containers have ended; raise `ServerFailed` where one failed."""
        ids = self.compose("ps", "--all", "--quiet", *OURS).split()
        form = "{{.Name}} {{.State.ExitCode}}"
        ended = [self.docker("inspect", "--format", form, id).strip() for id in ids]
        if len(ended) != len(OURS) + 1 or not all(line.endswith(" 0") for line in ended):
            raise ServerFailed(f"Not all ended well: {', '.join(ended)}")
        return ", ".join(line.removeprefix(f"/{self._project}-") for line in ended)

    def down(self) -> None:
        self.compose("down", "--volumes", "--timeout", "5", "--rmi", "local")


def main() -> int:
    """Run it from build to drain; return 1 where something is not as it should be."""
    say = _Clock()
    try:
        with (
            interrupt_on_termination_signals(),
            server_folder("containers") as folder,
            _stage(folder) as stage,
        ):
            try:
                _play(stage, say)
            except ServerFailed:
                print(stage.compose("logs", "--tail", "20"), file=sys.stderr)
                raise
            finally:
                stage.down()
    except ServerFailed as failure:
        print(failure, file=sys.stderr)
        return 1
    return 0


def _play(stage: Stage, say: _Clock) -> None:
    first = stage.up()
    say("built, started, healthy")
    if stage.up() != first:
        raise ServerFailed("Nothing had changed, and containers were made anew.")
    say("started once more: nothing was made anew")
    say(stage.apply(1000, "operator", "BROKER_OPERATOR_PASSWORD"))
    say(f"users: {stage.users()}")
    stage.compose("exec", "-T", "consumer", "python", "-m", "worker", "doctor")
    say("the doctor finds nothing wrong")
    stage.compose("restart", "broker")
    stage.recover()
    say("broker restarted, all healthy")
    say(stage.apply(200, "component_console", "BROKER_CONSOLE_PASSWORD"))
    stage.compose("exec", "-T", "consumer", "python", "-c", LOAD_TIME_ZONE)
    say("the image has the time zones that schedules need")
    stage.compose("stop", "consumer", "relay", "tasks")
    say(f"drained; exit codes: {stage.exit_codes()}")
    say(f"without settings: {stage.without_settings()}")


class _Clock:
    """Says what was done, and how long it took."""

    def __init__(self) -> None:
        self._since = monotonic()

    def __call__(self, what: str) -> None:
        now = monotonic()
        print(f"{now - self._since:5.1f} s  {what}", flush=True)
        self._since = now


@contextmanager
def _stage(folder: Path) -> Iterator[Stage]:
    if servers.is_docker_compose_available():
        yield Stage(lambda *words: ["docker", *words], lambda *words: [*words])
    else:
        with engine(folder) as ours:
            yield Stage(ours.docker, ours.near)


def _run(words: list[str], settings: dict[str, str], code: int = 0) -> str:
    environment = {**os.environ, **settings}
    done = subprocess.run(
        words,
        cwd=ROOT,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
        timeout=600,
    )
    if done.returncode != code:
        end = done.stdout.strip()[-2000:]
        raise ServerFailed(f"Exit code {done.returncode} of {' '.join(words)}:\n{end}")
    return done.stdout


if __name__ == "__main__":
    sys.exit(main())
