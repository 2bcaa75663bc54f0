"""The system's package manager, where we may use it: Debian and Ubuntu, as root."""

import os
import shutil
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from persistence.engine.process_locks import FileLock
from worker.tooling.dev.private_rabbitmq import find_rabbitmq_scripts
from worker.tooling.dev.processes import ServerFailed

Say = Callable[[str], object]
_POLICY = Path("/usr/sbin/policy-rc.d")


def in_silence(_: str) -> None:
    """Tell nobody what is being done."""


def cache() -> Path:
    """Return the user's own folder for what is kept from one run to the next."""
    base = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(base) / "ddd-component"


def found_or_installed[T](
    find: Callable[[], T | None],
    package: str,
    program: str,
    variable: str | None = None,
    say: Say = print,
) -> T:
    """Return what `find` finds, before or after the package has been installed.

    Raises `ServerFailed` with a sentence that says what to do instead, where we may not install.
    `variable`: where a server of that kind may be given, if it may.
    """
    with one_at_a_time(say):
        if find() is None:
            _install(package, program, variable, say)
    found = find()
    assert found is not None, f"{package} has brought no {program}"
    return found


def install_rabbitmq(say: Say = in_silence) -> None:
    """Make sure that its programs are there."""
    found_or_installed(find_rabbitmq_scripts, "rabbitmq-server", "RabbitMQ", "AMQP_URL", say)


def _install(package: str, program: str, variable: str | None, say: Say) -> None:
    advice = f"install {program} (package {package})"
    if variable:
        advice += f", start Docker, or set {variable}"
    if not _may_install():
        raise ServerFailed(f"{program} was not found and cannot be installed from here: {advice}.")
    say(f"Installing {program} with apt-get; this takes a minute")
    with _services_kept_from_starting():
        for arguments in (["update"], ["install", "--yes", "--no-install-recommends", package]):
            failure = _apt_get(arguments)
            if failure:
                raise ServerFailed(f"{program} could not be installed ({failure}): {advice}.")


def _may_install() -> bool:
    return shutil.which("apt-get") is not None and os.geteuid() == 0


def _apt_get(arguments: list[str]) -> str | None:
    """Return the last words of a run that failed."""
    done = subprocess.run(
        ["apt-get", "-qq", "-o", "DPkg::Lock::Timeout=300", *arguments],
        env={**os.environ, "DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    if done.returncode == 0:
        return None
    return (done.stdout.strip().splitlines() or [f"exit code {done.returncode}"])[-1]


@contextmanager
def one_at_a_time(say: Say = print, what: str = "install") -> Iterator[None]:
    """Let one process that may install look and install, while others wait to look themselves."""
    if not _may_install():
        yield
        return
    cache().mkdir(parents=True, exist_ok=True)
    lock = FileLock(cache() / f"{what}.lock")
    try:
        if not lock.acquire(wait=False):
            say("Waiting for somebody else on this machine who installs servers")
            lock.acquire(wait=True)
        yield
    finally:
        lock.release()


@contextmanager
def _services_kept_from_starting() -> Iterator[None]:
    # Debian starts a service as it is installed, on the default port and for ever; this is the
    # documented way to say no. Where somebody already has a policy, it is theirs and stays.
    if _POLICY.exists():
        yield
        return
    _POLICY.write_text("#!/bin/sh\nexit 101\n")
    _POLICY.chmod(0o755)
    try:
        yield
    finally:
        _POLICY.unlink()
