"""The integration tests and the short chaos run against other RabbitMQs: `make compat`.

`VERSIONS="4.0 4.3"` chooses. Where another one is installed, as on Debian 12, a small Debian that
has it is put into a folder of the user's cache, once (1 GB, a minute), and is started from there.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from time import monotonic
from xml.etree import ElementTree

from tools import debian
from tools.rabbitmq import rabbitmq_version
from worker.tooling.dev.processes import ServerFailed

SUITES = {"4.0": "trixie", "4.3": "forky"}  # testing moves on: what was run is printed
_PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"  # without these programs themselves
TESTS = ("tests/integration", "tests/extended", "tests/upgrades", "tests/chaos")


def main(arguments: list[str]) -> int:
    """Run pytest with these arguments on each version; return 1 if one of them fails."""
    versions = os.environ.get("VERSIONS", "").split() or [*SUITES]
    try:
        seen = [_test(version, arguments) for version in versions]
    except ServerFailed as failure:
        print(failure, file=sys.stderr)
        return 1
    print(*(sentence for _, sentence in seen), sep="\n")
    return max(code for code, _ in seen)


def is_installed(version: str) -> bool:
    """Tell whether the RabbitMQ that this process would start has this version, such as `4.3`."""
    return ".".join(map(str, rabbitmq_version()[:2])) == version


def run_on(version: str, command: list[str]) -> int:
    """Run a command whose private brokers have this version, and return its exit code."""
    with tempfile.TemporaryDirectory() as folder:
        words, environment = _system(version, Path(folder))
        name = _name(environment)
        if not name.startswith(f"RabbitMQ {version}."):
            raise ServerFailed(f"Debian {SUITES[version]} has {name}, not {version}.")
        return subprocess.run([*words, *command], env=environment, check=False).returncode


def _test(version: str, arguments: list[str]) -> tuple[int, str]:
    """Run the tests on this RabbitMQ; return the exit code, and what was seen."""
    started = monotonic()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        words, environment = _system(version, folder)
        report = folder / "report.xml"
        tests = [] if any(word.startswith("tests/") for word in arguments) else TESTS
        test = [sys.executable, "-m", "pytest", *tests, f"--junit-xml={report}", *arguments]
        code = subprocess.run([*words, *test], env=environment, check=False).returncode
        seen = f"{_name(environment)}: {_counts(report)}"
    return code, f"{seen}, {monotonic() - started:.0f} s"


def _system(version: str, folder: Path) -> tuple[list[str], dict[str, str]]:
    """Return the words before a command, and its environment, that let it use this RabbitMQ."""
    servers = {"AMQP_URL", "DATABASE_URL"}  # chaos kills servers: private ones, all of them
    environment = {k: v for k, v in os.environ.items() if k not in servers}
    if is_installed(version):
        return [], environment
    if version not in SUITES:
        raise ServerFailed(f"VERSIONS: there is no {version}, but {' '.join(SUITES)}.")
    root = debian.room(SUITES[version], "rabbitmq", "rabbitmq-server")
    path = f"{programs(root, folder)}:{os.environ['PATH']}"
    return debian.mounted(root), {**environment, "PATH": path}


def programs(root: Path, folder: Path) -> Path:
    """Return a folder, made in this one, whose programs are those of the RabbitMQ in `root`."""
    (scripts,) = root.glob("usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin")
    ours = folder / scripts.parent.name / "sbin"
    ours.mkdir(parents=True)
    (epmd,) = root.glob("usr/lib/erlang/erts-*/bin/epmd")
    for path in (*scripts.iterdir(), epmd):
        inside = Path("/") / path.relative_to(root)
        _write_program(ours / path.name, f'{_PATH}\nexec chroot {root} {inside} "$@"')
    _write_program(ours / "docker", "exit 1")  # else its RabbitMQ would be taken
    return ours


def _write_program(path: Path, script: str) -> None:
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


def _name(environment: dict[str, str]) -> str:
    """Return which RabbitMQ a process with this environment starts, to the last number."""
    ask = "from tools.rabbitmq import rabbitmq_version; print(*rabbitmq_version(), sep='.')"
    asked = subprocess.run(
        [sys.executable, "-c", ask], env=environment, capture_output=True, text=True, check=True
    )
    return f"RabbitMQ {asked.stdout.strip()}"


def _counts(report: Path) -> str:
    if not report.exists():
        return "no tests were run"
    suite = ElementTree.parse(report).getroot()[0].attrib
    names = ("tests", "failures", "errors", "skipped")
    return ", ".join(f"{suite[name]} {name}" for name in names)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
