"""Installed from a package, without a checkout: a project is begun, changed, tried and run."""

import re
import shutil
import tarfile
import zipfile
from pathlib import Path
from uuid import uuid4

import httpx
import pytest

from tests.support import installed
from tests.support.console import AS_OPERATOR, OPERATOR
from tests.support.foreign import SentCommand
from tests.support.project import PACKAGES, PYTHON
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.tooling.dev.ports import find_free_port

pytestmark = pytest.mark.slow

RARELY = pytest.mark.long


def test_each_file_of_our_packages_is_in_a_wheel_and_in_an_sdist(tmp_path: Path) -> None:
    source = installed.repository(tmp_path)
    made = {kind: installed.built(source, kind) for kind in ("sdist", "wheel")}
    ours = {*installed.run(source, "git", "ls-files", *PACKAGES).splitlines()}
    with zipfile.ZipFile(made["wheel"]) as wheel:
        assert {name for name in wheel.namelist() if ".dist-info/" not in name} == ours
    with tarfile.open(made["sdist"]) as sdist:
        files = {name.partition("/")[2] for name in sdist.getnames()}
        assert ours - files == set()


def test_each_commit_has_a_version_wherever_it_is_built_and_where_it_runs(tmp_path: Path) -> None:
    source = installed.repository(tmp_path)
    runs = installed.run(source, PYTHON, "-m", "worker", "--version").split()[-1]
    assert re.fullmatch(r"0\.10\.0\+g[0-9a-f]{9}", runs)
    installed.run(source, "git", "tag", "v7.1")  # of a team's own
    installed.run(tmp_path, "git", "clone", "--quiet", "--depth=1", f"file://{source}", "shallow")
    installed.run(source, "git", "archive", "--prefix=archive/", "--output=../archive.tar", "HEAD")
    installed.run(tmp_path, "tar", "--extract", "--file=archive.tar")
    shutil.copytree(tmp_path / "archive", tmp_path / "image")
    shutil.copy(source / ".git_archival.txt", tmp_path / "image")  # nobody has filled it in
    stale = tmp_path / "source" / "build" / "lib" / "worker" / "stale.py"
    stale.parent.mkdir(parents=True)
    stale.touch()
    for place, version in {
        "source": runs,
        "shallow": runs,
        "archive": runs,
        "image": "0.10.0",
    }.items():
        wheel = installed.built(tmp_path / place, "wheel")
        assert wheel.name.split("-")[1] == version
        assert "worker/stale.py" not in zipfile.ZipFile(wheel).namelist()
    installed.commit(source)
    assert installed.run(source, PYTHON, "-m", "worker", "--version").split()[-1] != runs


@pytest.mark.long
def test_an_update_changes_the_code(tmp_path: Path) -> None:
    source, environment = installed.repository(tmp_path), installed.Environment(tmp_path / "there")
    url = f"ddd-component @ git+file://{source}"
    environment.install("--no-deps", url)
    (source / "worker" / "later.py").touch()
    installed.commit(source)
    environment.install("--no-deps", "--upgrade", url)
    assert [*environment.folder.glob("lib/python*/site-packages/worker/later.py")]


@pytest.mark.parametrize(
    "package", ["wheel", pytest.param("git", marks=RARELY), pytest.param("sdist", marks=RARELY)]
)
@pytest.mark.timeout(900)  # It installs two packages, and starts dozens of programs.
def test_a_project_is_built_on_the_installed_component(
    package: str, amqp_url: str, sqlite_database: str, postgresql_database: str, tmp_path: Path
) -> None:
    environment = installed.Environment(tmp_path / "environment")
    if copies := package == "wheel":  # the other kinds download the newest libraries that fit
        environment.copy_requirements()
    environment.install(installed.package(installed.repository(tmp_path), package))
    # Without the option, a project that is made from a file pins the installed version.
    options = ("--component", str(tmp_path / "source")) if package == "sdist" else ()
    project = installed.begin_project(environment, tmp_path, *options, copies=copies)
    said = environment.script(project, "pytest", DATABASE_URL=postgresql_database)
    assert "19 passed" in said
    its_folder_may_be_on_the_path(environment, project)
    # The tutorial's test runs a project on SQLite, too.
    for url in (postgresql_database,) if copies else (sqlite_database, postgresql_database):
        system = System(amqp_url, url, tmp_path)
        system.python, system.module = environment.python, "shop"
        try:
            its_rule_is_heard(system, project)
            its_pages_are_served(system, project)
        finally:
            system.close()
    another_distribution_is_named(environment, tmp_path)


def its_rule_is_heard(system: System, project: Path) -> None:
    assert "0002_orders_have_a_colour" in system.call("migrate", root=project)
    system.start("run", root=project).wait_for_log("consuming")
    subscriber, order = system.subscriber(), str(uuid4())
    create = {"command_id": str(uuid4()), "order_id": order}
    update = {"command_id": str(uuid4()), "order_id": order, "value": "more"}
    system.sender().send(
        [SentCommand("order.Create", create), SentCommand("order.UpdateValue", update)]
    )
    wait_for(lambda: len(subscriber.heard) == 2, "both outcomes")
    assert [heard.type for heard in subscriber.heard] == ["order.Created", "CommandRejected"]
    assert subscriber.heard[1].body["code"] == "sold"


def its_pages_are_served(system: System, project: Path) -> None:
    port = find_free_port()
    settings = {"CONSOLE_PORT": str(port), "CONSOLE_TOKEN": OPERATOR.secret}
    system.start("console", root=project, **settings).wait_for_log("127.0.0.1")
    for page in ("/", "/catalogue", "/static/console.css"):
        assert httpx.get(f"http://127.0.0.1:{port}{page}", headers=AS_OPERATOR).status_code == 200
    assert "order.UpdateValue" in system.call("catalog", "--html", root=project)


def its_folder_may_be_on_the_path(environment: installed.Environment, project: Path) -> None:
    """As a debugger has it, and pytest: there are two packages `domain` then."""
    installed.run(project, environment.python, "shop/__main__.py", "catalog")
    tests = "-m", "pytest", "../tests", "-k", "memory"
    assert "6 passed" in installed.run(project / "shop", environment.python, *tests)


def another_distribution_is_named(environment: installed.Environment, folder: Path) -> None:
    (folder / "office" / "domain").mkdir(parents=True)
    (folder / "office" / "domain" / "__init__.py").touch()
    (folder / "office" / "pyproject.toml").write_text('[project]\nname = "office"\nversion = "1"\n')
    environment.install(str(installed.built(folder / "office", "wheel")))
    with pytest.raises(AssertionError, match="The distribution office has a package domain"):
        environment.script(folder, "shop", "--help")
