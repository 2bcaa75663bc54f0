"""`worker init`: what a new project has, and what it cannot be called."""

import json
import re
import subprocess
import tomllib
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from click.testing import Result

from tests.support import command_line, installed
from tests.support.project import PYTHON, ROOT, environment
from tests.support.tls_servers import rights
from worker.cli import scaffolding
from worker.cli.errors import message_for_user_fixable_error
from worker.tooling.scaffold import new_project
from worker.tooling.scaffold.programs import run_program


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def worker(*words: str) -> Result:
    return command_line.worker(*words, "--component", "https://git.test/ddd-component")


def test_a_project_has_few_files_and_each_begins_with_what_it_is(folder):
    assert worker("init", "WebShop").exit_code == 0
    files = [path for path in (folder / "web_shop").rglob("*") if path.is_file()]
    assert len(files) <= 16
    for file in files:
        assert re.match(r'# \w|"""\w', file.read_text()), file


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("class", "class is a Python keyword or built-in"),
        ("json", "json is already the name of a Python module"),
        ("domain", "domain is already the name of a Python module"),
        ("worker", "worker is already the name of a Python module"),
        ("pika", "pika is already the name of a Python module"),
        ("jobs", "jobs is already the name of a shell command"),
        ("history", "history is already the name of a shell command"),
        ("build", "build is already the name of a folder that build tools create"),
        ("ddd-component", "ddd_component is already the name of an installed package"),
        ("tests", "tests is already the name of a Python module"),
        ("entity", "entity contains the name of the sample aggregate"),
        ("2shops", "'2shops' is not a valid name"),
    ],
)
def test_a_name_that_cannot_work_is_refused_in_a_sentence(folder, name, sentence):
    told = message_for_user_fixable_error(worker("init", name).exception)
    assert told.startswith(sentence)
    assert "\n" not in told
    assert [*folder.iterdir()] == []


@pytest.mark.slow
def test_mypy_finds_only_a_misspelled_field_in_a_new_project(folder):
    def run(*arguments):
        command = [PYTHON, "-m", *arguments]
        options = {"cwd": folder / "shop", "env": environment(), "text": True}
        return subprocess.run(command, capture_output=True, check=False, **options)

    worker("init", "shop")
    assert run("shop", "new", "aggregate", "order").returncode == 0
    order = folder / "shop" / "shop" / "domain" / "order.py"
    order.write_text(order.read_text().replace("self.dto.value =", "self.dto.valeu ="))
    (error,) = run("mypy", "--no-error-summary").stdout.splitlines()
    assert '"OrderDTO" has no attribute "valeu"' in error


def test_a_folder_that_is_there_stays_as_it_is(folder):
    (folder / "shop").mkdir()
    told = message_for_user_fixable_error(worker("init", "shop").exception)
    assert f"{folder / 'shop'} already exists" in told
    assert [*(folder / "shop").iterdir()] == []


def test_a_project_needs_the_very_commit_that_is_installed(folder, monkeypatch):
    clone, url = folder / "my clone", "git@git.test:team/ddd.git"
    clone.mkdir()
    run_program(clone, "git", "init", "--quiet")
    commit = installed.commit(clone)
    monkeypatch.setattr(new_project, "release", lambda: f"0.1.0+g{commit[:9]}.d20270131")
    told = {}
    there = SimpleNamespace(read_text=lambda _: json.dumps(told))
    monkeypatch.setattr(new_project, "distribution", lambda _: there)

    def source(**given):
        told.clear()
        told.update(given)
        return new_project.find_pip_install_url()

    vcs = {"vcs": "git", "commit_id": "abc"}
    assert source(url="https://a.test/d", vcs_info=vcs) == "git+https://a.test/d@abc"
    assert source(url="file:///srv/my%20d", vcs_info=vcs) == "git+file:///srv/my%20d@abc"
    assert source(url="https://a.test/d.whl", archive_info={}) == "https://a.test/d.whl"
    assert source(url="file:///home/me/d.whl", archive_info={}) is None
    assert source() is None  # it came from an index, where others may find something else
    assert source(url=clone.as_uri(), dir_info={}) is None
    run_program(clone, "git", "remote", "add", "origin", url)
    run_program(clone, "git", "update-ref", "refs/remotes/upstream/main", commit)
    assert source(url=clone.as_uri(), dir_info={}) is None, "others cannot get what was not pushed"
    run_program(clone, "git", "update-ref", "refs/remotes/origin/main", commit)
    expected = f"git+ssh://git@git.test/team/ddd.git@{commit}"
    assert source(url=clone.as_uri(), dir_info={"editable": True}) == expected


@pytest.mark.parametrize(
    ("typed", "url"),
    [
        ("https://me:secret@a.test/d", "git+https://a.test/d@abc"),
        ("https://token@a.test/d.git", "git+https://a.test/d.git@abc"),
        ("git+https://a.test/d@v1", "git+https://a.test/d@v1"),
        ("ssh://git@a.test/d", "git+ssh://git@a.test/d@abc"),
        ("/srv/my d", "git+file:///srv/my%20d@abc"),
        ("https://a.test/d-0.1.0.tar.gz", "https://a.test/d-0.1.0.tar.gz"),
    ],
)
def test_a_repository_is_named_as_pip_wants_it_and_without_secrets(monkeypatch, typed, url):
    monkeypatch.setattr(new_project, "release", lambda: "0.1.0+gabc")
    assert new_project.to_pip_url(typed) == url


def install_from(monkeypatch: pytest.MonkeyPatch, origin: dict[str, object]) -> None:
    """Make the component look as if pip had installed it from `origin`."""
    found = SimpleNamespace(version="0.1.0+gabc", read_text=lambda _: json.dumps(origin))
    monkeypatch.setattr(new_project, "distribution", lambda _: found)


def dependencies_of(project: Path) -> list[str]:
    return tomllib.loads((project / "pyproject.toml").read_text())["project"]["dependencies"]


@pytest.mark.parametrize("kind", ["wheel", "folder", "index"])
def test_a_script_gets_a_project_that_pins_the_installed_version(folder, monkeypatch, kind):
    origins = {
        "wheel": {"url": (folder / "d.whl").as_uri(), "archive_info": {}},
        "folder": {"url": folder.as_uri(), "dir_info": {}},
        "index": {},
    }
    install_from(monkeypatch, origins[kind])
    result = command_line.worker("init", "shop", input="cd shop\n")  # the script's next line
    assert result.exit_code == 0, result.output
    assert dependencies_of(folder / "shop") == [
        "ddd-component==0.1.0+gabc",
        "ddd-component[console]",
    ]
    assert "A colleague needs" in result.stderr
    assert "ddd-component @ git+URL@COMMIT" in result.stderr


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ("https://a.test/d@v1\n", "ddd-component @ git+https://a.test/d@v1"),
        ("\n", "ddd-component==0.1.0+gabc"),
    ],
)
def test_a_person_is_asked_for_an_unknown_repository(folder, monkeypatch, answer, expected):
    install_from(monkeypatch, {})
    monkeypatch.setattr(scaffolding, "_is_interactive", lambda: True)
    assert command_line.worker("init", "shop", input=answer).exit_code == 0
    assert dependencies_of(folder / "shop")[0] == expected


def test_a_person_with_an_unpushed_clone_is_not_asked(folder, monkeypatch):
    run_program(folder, "git", "init", "--quiet")
    install_from(monkeypatch, {"url": folder.as_uri(), "dir_info": {}})
    monkeypatch.setattr(scaffolding, "_is_interactive", lambda: True)
    assert command_line.worker("init", "shop", input="cd shop\n").exit_code == 0
    assert dependencies_of(folder / "shop")[0] == "ddd-component==0.1.0+gabc"


@pytest.mark.parametrize(("suffix", "warns"), [("", False), (".d20270131", True)])
def test_init_warns_of_changes_that_the_pinned_commit_lacks(monkeypatch, suffix, warns):
    monkeypatch.setattr(new_project, "release", lambda: f"0.1.0+gabc{suffix}")
    assert ("uncommitted changes" in worker("init", "shop").stderr) is warns


def test_a_project_is_created_in_another_folder_if_that_exists(folder):
    told = message_for_user_fixable_error(worker("init", "my work/WebShop").exception)
    assert f"There is no folder {folder / 'my work'}" in told
    (folder / "my work").mkdir()
    assert "`cd 'my work/web_shop'`" in worker("init", "my work/WebShop/").stdout
    assert (folder / "my work/web_shop/web_shop/component.py").is_file()


@pytest.mark.skipif(command_line.IS_OLD_CLICK, reason="its runner takes no input for an empty line")
def test_an_aborted_question_writes_nothing(folder, monkeypatch):
    install_from(monkeypatch, {})
    monkeypatch.setattr(scaffolding, "_is_interactive", lambda: True)
    result = command_line.worker("init", "shop")
    assert result.exit_code == 1
    assert "--component URL" in result.output
    assert not (folder / "shop").exists()


@pytest.mark.parametrize("file", ["Dockerfile", ".github/workflows/ci.yml"])
@pytest.mark.parametrize("options", [(), ("--component", "https://a.test/d@v1")])
def test_the_image_and_ci_install_the_required_component(folder, monkeypatch, file, options):
    install_from(monkeypatch, {})
    command_line.worker("init", "shop", *options)
    project = folder / "shop"
    (grep,) = re.findall(r"\$\((grep .* pyproject\.toml)\)", (project / file).read_text())
    assert (
        run_program(project, "sh", "-c", grep).stdout.splitlines() == dependencies_of(project)[:1]
    )


def test_no_file_keeps_the_name_of_the_template(folder):
    worker("init", "BillingRun")
    project = folder / "billing_run"
    for file in project.rglob("*"):
        text = file.read_text() if file.is_file() else ""
        assert "shop" not in f"{file.relative_to(project)} {text}".lower(), file
    assert "PRETEND_VERSION_FOR_BILLING_RUN=" in (project / "Dockerfile").read_text()


def test_its_ci_uses_no_action_that_needs_node_20(folder):
    worker("init", "shop")
    workflow = yaml.safe_load((folder / "shop/.github/workflows/ci.yml").read_text())
    actions = [step["uses"] for step in workflow["jobs"]["test"]["steps"] if "uses" in step]
    versions = dict(action.split("@v") for action in actions)
    assert versions.keys() == {"actions/checkout", "actions/setup-python"}
    assert min(map(int, versions.values())) >= 6


@pytest.mark.parametrize(
    ("line", "queue"), [('NAME = "shop"', "shop.commands"), ("", "component.commands")]
)
def test_what_imports_a_project_has_its_name_and_its_aggregates(folder, monkeypatch, line, queue):
    """Projects that were made before have no name of their own."""
    worker("init", "shop")
    file = folder / "shop" / "shop" / "component.py"
    file.write_text(file.read_text().replace('NAME = "shop"', line))
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    settings = "from worker.settings import read_settings; print(read_settings().command_queue)"
    said = run_program(folder / "shop", PYTHON, "-c", f"import os, shop; {settings}")
    assert said.stdout == f"{queue}\n", said.stderr


@pytest.mark.parametrize("name", ["broker", "database", "migrate", "component"])
def test_a_project_may_be_called_as_a_service(folder, name):
    worker("init", name)
    text = (folder / name / "docker-compose.yml").read_text()
    keys = re.findall(r"^  (\w+):$", text.partition("\nservices:")[2], re.MULTILINE)
    assert keys[:4] == ["broker", "database", "migrate", "component"]


def test_its_packages_are_those_that_are_tried_with_the_component():
    def packages(file):
        return {*re.findall(r"^[a-z]\S+==\S+", file.read_text(), re.MULTILINE)}

    tried, (run, dev) = (
        packages(ROOT / "requirements-dev.lock"),
        [
            packages(new_project.PROJECT_TEMPLATE_FOLDER / f"requirements{kind}.lock")
            for kind in ("", "-dev")
        ],
    )
    assert run < dev < tried


def test_a_project_has_passwords_of_its_own_that_others_cannot_read(folder):
    passwords = set()
    for name in ("shop", "store"):
        worker("init", name)
        file = folder / name / ".env"
        assert file.stat().st_mode & 0o777 == 0o600
        passwords |= {*re.findall(r"PASSWORD=(\w{32})$", file.read_text(), re.MULTILINE)}
    assert len(passwords) == 8


def test_its_processes_have_the_rights_of_our_own_and_no_more(folder):
    worker("init", "store")
    text = (folder / "store" / "docker-compose.yml").read_text()
    asked = {*re.findall(r"\$\{(\w+_PASSWORD)\b", str(yaml.safe_load(text)))}
    assert asked == {*re.findall(r"^(\w+)=", (folder / "store" / ".env").read_text(), re.MULTILINE)}
    services, configs = map(yaml.safe_load(text).get, ("services", "configs"))
    assert [name for name, s in services.items() if "OWNER" in str(s)] == ["database", "migrate"]
    assert "://component_worker:" in services["component"]["environment"]["DATABASE_URL"]
    made = json.loads(configs["broker-users"]["content"].replace("$$", "$"))
    assert {user["name"]: user["tags"] for user in made["users"]} == {
        "component": "monitoring",
        "operator": "monitoring",
    }
    for given in made["permissions"]:
        patterns = [given[right] for right in ("configure", "write", "read")]
        ours = [pattern.replace("component", "store") for pattern in rights(given["user"])]
        assert patterns == ours


def test_its_images_are_those_of_our_own_files():
    ours, theirs = (
        yaml.safe_load((place / "docker-compose.yml").read_text())["services"]
        for place in (ROOT, new_project.PROJECT_TEMPLATE_FOLDER)
    )
    for service in ("broker", "database"):
        assert theirs[service]["image"] == ours[service]["image"]
        assert theirs[service]["healthcheck"] == ours[service]["healthcheck"]
    python = [
        set(re.findall(r"^FROM python:([\d.]+)", (place / "Dockerfile").read_text(), re.MULTILINE))
        for place in (ROOT, new_project.PROJECT_TEMPLATE_FOLDER)
    ]
    assert python[0] == python[1]
