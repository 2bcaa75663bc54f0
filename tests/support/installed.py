"""Create a project in a virtual environment in which pip has installed the component."""

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from importlib import metadata
from pathlib import Path

from packaging.requirements import Requirement

from tests.support.copy import copy_repository
from tests.support.project import PYTHON, environment

# What a person writes into a new aggregate: a rule with its scenario, and a second field.
EDITS = {
    "shop/domain/order.py": [
        ("@dataclass\\(eq", "class Sold(DomainError):\n    code = 'sold'\n\n\n@dataclass(eq"),
        ("CommandHandler, handles", "CommandHandler, DomainError, handles"),
        ("(        self.dto.value =)", "        if value == 'more':\n            raise Sold\n\\1"),
        ("(    value: str . None = None\n)", "\\1    colour: str | None = None\n"),
    ],
    "tests/test_order.py": [
        ("break_the_rule\\(\\)", "break_the_rule(world: World)"),
        ("pytest.fail\\([^)]*\\)", "world.handle(UpdateValue(order_id=world.id, value='more'))"),
    ],
}


def repository(folder: Path) -> Path:
    """Return a git repository with the current state of this checkout."""
    source = folder / "source"
    source.mkdir()
    copy_repository(source)
    run(source, "git", "init")
    commit(source)
    return source


def commit(folder: Path) -> str:
    """Commit all files, even if none has changed, and return the commit."""
    author = "-c", "user.name=team", "-c", "user.email=author@team.test"
    run(folder, "git", "add", "--all")
    run(folder, "git", *author, "commit", "--allow-empty", "--message", "as it is")
    return run(folder, "git", "rev-parse", "HEAD").strip()


def package(source: Path, kind: str) -> str:
    """Return what pip can be given: the URL of a repository (`git`), a wheel, an sdist."""
    if kind == "git":
        return f"ddd-component[console] @ git+file://{source}"
    return str(built(source, kind))


def built(source: Path, kind: str) -> Path:
    """Build a distribution, and return its file; it stands beside the folder of its source."""
    build = f"from setuptools import build_meta as b; print(b.build_{kind}('..'))"
    said = run(source, PYTHON, "-W", "ignore", "-c", build)
    return source.parent / said.splitlines()[-1]


def run(folder: Path, *command: str, **settings: str) -> str:
    """Run a command that must succeed, isolated from this checkout; return its output."""
    known = {**environment(**settings), "PYTHONWARNINGS": ""}
    del known["PYTHONPATH"]
    done = subprocess.run(
        command, cwd=folder, env=known, capture_output=True, text=True, timeout=300, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


class Environment:
    """A virtual environment."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        run(folder.parent, PYTHON, "-m", "venv", "--without-pip", str(folder))
        self.python = str(folder / "bin" / "python")

    @property
    def site_packages(self) -> Path:
        (packages,) = self.folder.glob("lib/python*/site-packages")
        return packages

    def install(self, *packages: str) -> None:
        """Install by plain pip, which keeps what it has once downloaded."""
        pip = PYTHON, "-m", "pip", "--python", self.python, "--disable-pip-version-check"
        run(self.folder, *pip, "install", "--quiet", "--no-compile", *packages)

    def copy_requirements(self, extra: str = "") -> None:
        """Copy from our environment what the component, or an extra of it, requires; nothing else.

        pip then finds it there, compiled, and does not download it.
        """
        packages = self.site_packages
        for distribution in _required(extra):
            for file in distribution.files:
                source, target = file.locate(), Path(os.path.normpath(packages / file))
                if not source.is_file() or target.exists():
                    continue
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(source, target)
                if target.parent.name == "bin":  # a script names its Python
                    ours, theirs = os.fsencode(sys.prefix), os.fsencode(self.folder)
                    target.write_bytes(source.read_bytes().replace(ours, theirs))

    def lend_packages(self) -> None:
        """Have in it all that we run with, the component included, without installing anything."""
        packages = self.site_packages
        ours = sysconfig.get_path("purelib")
        (packages / "lent.pth").write_text(f"import site; site.addsitedir({ours!r})\n")
        for name in ("pip", "pytest", "worker"):
            script = self.folder / "bin" / name
            script.write_text(f'#!/bin/sh\nexec "{self.python}" -P -m {name} "$@"\n')
            script.chmod(0o755)
        # An older ruff looks for its program only in the environment that runs it.
        (self.folder / "bin" / "ruff").symlink_to(Path(sys.executable).with_name("ruff"))
        about = packages / "ddd_component.dist-info"  # as if it came from a repository
        about.mkdir()
        (about / "METADATA").write_text("Name: ddd-component\nVersion: 0.1.0\n")
        git = {
            "url": "https://git.test/ddd-component",
            "vcs_info": {"vcs": "git", "commit_id": "1"},
        }
        (about / "direct_url.json").write_text(json.dumps(git))

    def script(self, folder: Path, name: str, *words: str, **settings: str) -> str:
        return run(folder, str(self.folder / "bin" / name), *words, **settings)


def _required(extra: str) -> list[metadata.Distribution]:
    """Return what the component needs with this extra, by what each distribution declares."""
    seen: set[tuple[str, str]] = set()

    def follow(name: str, extra: str) -> None:
        if (name, extra) in seen:
            return
        seen.add((name, extra))
        for requirement in map(Requirement, metadata.requires(name) or ()):
            if not requirement.marker or requirement.marker.evaluate({"extra": extra}):
                for its_extra in ("", *requirement.extras):
                    follow(requirement.name, its_extra)

    follow("ddd-component", extra)
    return [metadata.distribution(name) for name in {name for name, _ in seen} - {"ddd-component"}]


def install_example(source: Path, name: str, kind: str, folder: Path) -> Environment:
    """Install the component and a project of `examples` in a new environment.

    Args:
        source: The result of `repository`.
        name: The project's folder in `examples`.
        kind: Where pip gets the component from: `wheel` or `git`.
        folder: Receives the environment and a copy of the project.
    """
    project = shutil.copytree(source / "examples" / name, folder / "project")
    environment = Environment(folder / "environment")
    environment.copy_requirements("console")
    environment.install(package(source, kind))
    environment.install(str(project))
    (origin_file,) = environment.site_packages.glob("ddd_component-*/direct_url.json")
    origin = json.loads(origin_file.read_text())
    assert ("vcs_info" if kind == "git" else "archive_info") in origin, origin
    return environment


def begin_project(environment: Environment, folder: Path, *words: str, copies: bool) -> Path:
    """Make a project as a person does, with one aggregate, a rule and a second field.

    `copies`: its libraries are copied from our environment, and not downloaded.
    """
    environment.script(folder, "worker", "init", "shop", *words)
    project = folder / "shop"
    if copies:
        environment.copy_requirements("project")
    environment.install("--editable", f"{project}[dev]")
    environment.script(project, "shop", "new", "aggregate", "order")
    environment.script(project, "shop", "migrate")
    for path, edits in EDITS.items():
        text = (project / path).read_text()
        for pattern, new in edits:
            text, times = re.subn(pattern, new, text, count=1)
            assert times == 1, f"{pattern} in {path}"
        (project / path).write_text(text)
    environment.script(project, "shop", "new", "migration", "orders have a colour")
    return project
