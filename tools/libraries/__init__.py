"""The client libraries of examples/libraries, and how each program there is run.

Node's are had by npm, Python's by pip into a folder of the user's cache, all others from a small
Debian in that cache, once (1 GB, a few minutes, as root). Versions are those of the lock files and
of that Debian.
"""

import hashlib
import shutil
import sys
from pathlib import Path
from typing import NamedTuple

from tools import debian, packages
from tools.node import node_modules

PROGRAMS = Path(__file__).parents[2] / "examples" / "libraries"
CORE = ("amqplib", "pika", "aio-pika")  # need nothing that the tests do not have anyway
SUITE = "trixie"
PACKAGES = (
    "amqp-tools",
    *("php-cli", "php-amqplib", "php-amqp"),
    "ruby-bunny",
    *("golang-go", "golang-github-rabbitmq-amqp091-go-dev"),
    *("openjdk-21-jdk-headless", "librabbitmq-client-java"),
    *("gcc", "libc6-dev", "librabbitmq-dev", "uuid-dev"),
    *("libmojo-rabbitmq-client-perl", "libanyevent-rabbitmq-perl"),
)

_LOCK = Path(__file__).with_name("requirements.lock")
_JARS = "/usr/share/java/amqp-client.jar:/usr/share/java/slf4j-api.jar"
_GO = "GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=/var/cache/go-build go run"
_BUILT = 'gcc -o create "$1" -lrabbitmq -luuid; ./create'
# What a program needs to be run, by the ending of its name.
_IN_DEBIAN = {
    ".sh": "sh",
    ".php": "php",
    ".rb": "ruby",
    ".go": _GO,
    ".java": f"java -cp {_JARS}",
    ".c": f"sh -ec '{_BUILT}' sh",
    ".pl": "perl",
}


class Program(NamedTuple):
    """A program of the folder: its file's name and text."""

    name: str
    text: str

    @property
    def library(self) -> str:
        return Path(self.name).stem.removeprefix("create_").replace("_", "-")


def programs() -> dict[str, Program]:
    """Return the programs by their libraries."""
    paths = sorted(PROGRAMS.glob("create_*"))
    all_of_them = [Program(path.name, path.read_text()) for path in paths]
    return {program.library: program for program in all_of_them}


def command(program: Program, folder: Path) -> tuple[list[str], dict[str, str]]:
    """Return the words that run the program, written into this folder, and their environment."""
    path = folder / program.name
    path.write_text(program.text)
    if path.suffix == ".mjs":
        (folder / "node_modules").symlink_to(node_modules())
        return ["node", str(path)], {}
    if path.suffix == ".py":
        return [sys.executable if program.library in CORE else str(python()), str(path)], {}
    root = debian.room(SUITE, "clients", *PACKAGES)
    script = f"cd {folder} && {_IN_DEBIAN[path.suffix]} {program.name}"
    return [*debian.mounted(root), "chroot", str(root), "sh", "-ec", script], {"LC_ALL": "C.UTF-8"}


def python() -> Path:
    """Return a Python that has what the lock file lists."""
    name = hashlib.sha256(_LOCK.read_bytes() + sys.version.encode()).hexdigest()[:12]
    folder = packages.cache() / f"python-libraries-{name}"
    if not folder.exists():
        new = folder.with_name(f"{folder.name}-new")
        shutil.rmtree(new, ignore_errors=True)
        debian.run(sys.executable, "-m", "venv", str(new))
        pip = [str(new / "bin" / "python"), "-m", "pip", "-qq", "--disable-pip-version-check"]
        debian.run(*pip, "install", "--require-hashes", "-r", str(_LOCK))
        new.rename(folder)  # a venv's Python finds its packages beside itself
    return folder / "bin" / "python"
