"""`new aggregate` and `remove aggregate` in a project, as a person calls them."""

import os
import re
import shutil
import sqlite3
import subprocess
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support import interpreter
from tests.support.new_project import NewProject

pytestmark = pytest.mark.slow

LONGEST = "the-longest-name-that-is-taken"
OF_TOOLS = r"\.git|__pycache__|\.\w+_cache"
AUTHOR = {
    f"GIT_{who}_{what}": f"author@{what}.test"
    for who in ("AUTHOR", "COMMITTER")
    for what in ("NAME", "EMAIL")
}


class Project:
    """The project `shop` under git."""

    def __init__(self, parent: Path) -> None:
        new = NewProject(parent, PYTHONWARNINGS="")
        self.folder = new.folder
        self.database = parent / "shop.db"
        self._variables = new.variables
        self.git("init", "--quiet")
        self.commit()

    def commit(self) -> None:
        self.git("add", "--all")
        self.git("commit", "--quiet", "--allow-empty", "--message", "as it is")

    def reset(self) -> None:
        self.git("reset", "--quiet", "--hard", self.git("rev-list", "--max-parents=0", "HEAD"))
        self.git("clean", "--quiet", "-d", "--force")
        self.database.unlink(missing_ok=True)

    def git(self, *arguments: str) -> str:
        result = self._run("git", *arguments, **AUTHOR)
        assert result.returncode == 0, result.stderr
        return result.stdout.strip()

    def python(self, *arguments: str, **settings: str) -> subprocess.CompletedProcess[str]:
        return interpreter.run(arguments, self._variables | settings, self.folder, seconds=300)

    def shop(self, *arguments: str) -> str:
        """Return what a command said that went well."""
        result = self.python("shop", *arguments)
        assert (result.returncode, result.stderr) == (0, ""), result.stderr
        return result.stdout

    def refusal(self, *arguments: str) -> str:
        """Return the one sentence with which a command ended."""
        before = self.files()
        result = self.python("shop", *arguments)
        assert (result.returncode, result.stdout) == (1, "")
        assert result.stderr.count("\n") == 1
        assert self.files() == before
        return result.stderr

    def files(self) -> dict[str, bytes]:
        """Return the files, but what tools leave there."""
        found = {}
        for place, folders, names in os.walk(self.folder):
            folders[:] = [name for name in folders if not re.fullmatch(OF_TOOLS, name)]
            for path in filter(Path.is_file, (Path(place, name) for name in names)):
                found[str(path.relative_to(self.folder))] = path.read_bytes()
        return found

    def execute(self, sql: str, *values: object) -> None:
        connection = sqlite3.connect(self.database)
        with connection:
            connection.execute(sql, values)
        connection.close()

    def _run(self, *command: str, **settings: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            command,
            cwd=self.folder,
            env=self._variables | settings,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )


@pytest.fixture(scope="module")
def the_project(tmp_path_factory: pytest.TempPathFactory) -> Project:
    project = Project(tmp_path_factory.mktemp("scaffold"))
    project.shop("new", "aggregate", "account")
    project.git("stash", "--quiet", "--include-untracked")  # for those who need no more than that
    return project


@pytest.fixture
def project(the_project: Project) -> Iterator[Project]:
    yield the_project
    the_project.reset()


@pytest.fixture
def with_account(project: Project) -> Project:
    """A project in which somebody has just called `new aggregate account`."""
    project.git("stash", "apply", "--quiet")
    return project


def lint(project: Project) -> str:
    """Return what ruff and mypy complain of."""
    said = ""
    for arguments in (
        ("ruff", "format", "--check", "--quiet"),
        ("ruff", "check", "--quiet"),
        ("mypy", "--no-error-summary"),
    ):
        result = project.python(*arguments)
        said += result.stdout + result.stderr
    return said


@pytest.mark.parametrize(
    "words",
    ["new aggregate account", "remove aggregate entity", "new migration accounts"],
)
def test_outside_a_project_a_person_is_told_to_create_one(project, words):
    result = project.python("worker", *words.split(), "--dry-run")
    assert (result.returncode, result.stdout) == (1, "")
    assert result.stderr == (
        "Error: This command works only in a project. Use your project's command, such as `shop`,"
        " or create a project by `worker init`.\n"
    )


def test_a_dry_run_says_what_would_be_done_and_does_nothing(project):
    before = project.files()
    said = project.shop("new", "aggregate", "account", "--dry-run")
    lines = [line.split() for line in said.splitlines()]
    assert ["create", "shop/domain/account.py"] in lines
    assert ["edit", "shop/component.py"] in lines
    assert lines[-1] == ["Nothing", "was", "written."]
    assert project.files() == before


def test_new_creates_files_and_edits_one(project):
    before = project.files()
    said = project.shop("new", "aggregate", "account")
    after = project.files()
    changed = {path for path in before if after[path] != before[path]}
    created = after.keys() - before.keys()
    lines = [line.split() for line in said.splitlines()]
    assert changed == {"shop/component.py"}
    assert created == {line[1] for line in lines if line[0] == "create"}


@pytest.mark.long
def test_what_is_made_passes_lint_and_alembic_s_check(with_account):
    for name in ("ShoppingCart", LONGEST, "box"):
        with_account.shop("new", "aggregate", name)
    assert lint(with_account) == ""
    with_account.shop("migrate")
    result = with_account.python("alembic", "check")
    assert "No new upgrade operations detected." in result.stdout, result.stderr


def scenarios(project: Project, backend: str, **settings: str) -> str:
    """Run the scenarios of accounts on a backend; return what pytest says at the end."""
    result = project.python(
        "pytest",
        "tests/test_account.py",
        *("-q", "-k", backend, "-p", "no:cacheprovider"),
        **settings,
    )
    return result.stdout


def test_one_scenario_is_red_and_says_what_to_do(with_account):
    said = scenarios(with_account, "memory or sqlite")
    for backend in ("memory", "sqlite"):
        test = f"tests/test_account.py::test_your_first_business_rule[{backend}]"
        assert f"FAILED {test}" in said
    assert re.search(r"\n2 failed, 10 passed, \d+ deselected", said), said
    assert "then implement it in shop/domain/account.py" in said


@pytest.mark.long
def test_one_scenario_is_red_on_postgresql(with_account, postgresql_url):
    said = scenarios(with_account, "postgresql", DATABASE_URL=postgresql_url)
    assert re.search(r"\n1 failed, 5 passed, \d+ deselected", said), said


def test_a_second_run_changes_nothing_and_says_so(with_account):
    assert with_account.refusal("new", "aggregate", "Account") == (
        "Error: The aggregate account already exists. Nothing was changed.\n"
    )


def test_nothing_that_is_there_is_overwritten(project):
    (project.folder / "examples").mkdir(exist_ok=True)
    (project.folder / "examples" / "account.py").write_text("mine")
    assert "examples/account.py already exists" in project.refusal("new", "aggregate", "account")


def test_new_and_remove_leave_everything_as_it_was(project):
    before = project.files()
    project.shop("new", "aggregate", "account")
    said = project.shop("remove", "aggregate", "account", "--yes")
    assert project.files() == before
    assert not (project.folder / "shop" / "domain" / "account.py").exists()
    assert "neither applied nor committed, so it was deleted too" in said


@pytest.mark.parametrize("id_type", ["int", pytest.param("str", marks=pytest.mark.long)])
def test_an_aggregate_with_another_id_type_works_and_can_be_removed(project, id_type):
    before = project.files()
    project.shop("new", "aggregate", "account", "--id", id_type)
    assert f'NewType("AccountID", {id_type})' in project.files()["shop/domain/account.py"].decode()
    said = scenarios(project, "memory or sqlite")
    assert re.search(r"\n2 failed, 8 passed, \d+ deselected", said), said
    assert "so it was deleted too" in project.shop("remove", "aggregate", "account", "--yes")
    assert project.files() == before


@pytest.mark.long
def test_aggregates_with_other_id_types_pass_lint_and_need_no_migration(
    project, postgresql_database
):
    project.shop("new", "aggregate", "invoice", "--id", "int")
    project.shop("new", "aggregate", "article", "--id", "str")
    assert lint(project) == ""
    for url in (f"sqlite:///{project.database}", postgresql_database):
        assert project.python("shop", "migrate", DATABASE_URL=url).returncode == 0
        result = project.python("shop", "new", "migration", "x", "--dry-run", DATABASE_URL=url)
        assert result.returncode == 0, result.stderr
        assert not re.search("invoices|articles", result.stdout), result.stdout


@pytest.mark.long
def test_a_migration_that_was_applied_is_undone_by_another(with_account):
    before = with_account.files()
    with_account.shop("migrate")
    with_account.shop("remove", "aggregate", "account", "--yes")
    created = with_account.files().keys() - before
    assert len(created) == 1
    assert created.pop().endswith("_account_removed.py")
    with_account.shop("migrate")
    assert "No new" in with_account.python("alembic", "check").stdout
    tables = "SELECT count(*) FROM sqlite_master WHERE name = 'accounts'"
    connection = sqlite3.connect(with_account.database)
    assert connection.execute(tables).fetchone() == (0,)
    connection.close()


@pytest.mark.long
def test_a_migration_that_was_committed_is_undone_by_another(with_account):
    with_account.commit()
    with_account.shop("remove", "aggregate", "account", "--yes")
    assert with_account.git("status", "--short", "shop/persistence/migrations").endswith(
        "_removed.py"
    )


def test_nothing_is_removed_while_rows_are_there(with_account):
    with_account.shop("migrate")
    with_account.execute("INSERT INTO accounts VALUES (?, 'x', 1)", uuid4().hex)
    sentence = with_account.refusal("remove", "aggregate", "account", "--yes")
    assert "still has data of account: rows in accounts." in sentence


@pytest.mark.parametrize("has_older_commit", [False, True])
def test_what_is_in_no_commit_is_not_removed(with_account, has_older_commit):
    if has_older_commit:
        with_account.commit()
    with (with_account.folder / "shop" / "domain" / "account.py").open("a") as file:
        file.write("# a rule\n")
    sentence = with_account.refusal("remove", "aggregate", "account", "--yes")
    assert "shop/domain/account.py has uncommitted changes" in sentence


def test_what_others_import_is_not_removed(with_account):
    user = with_account.folder / "shop" / "user.py"
    user.write_text("from shop.domain.account import Account\n")
    sentence = with_account.refusal("remove", "aggregate", "account", "--yes")
    assert "account is needed by shop/user.py" in sentence


@pytest.mark.parametrize(
    "use",
    [
        "def nightly(at):\n    return shop.domain.account.Create()\n",
        "from shop.domain.account import Create as Open\n\ndef nightly(at):\n    return Open()\n",
    ],
)
def test_an_aggregate_that_a_schedule_uses_is_not_removed(with_account, use):
    with (with_account.folder / "shop" / "component.py").open("a") as file:
        file.write(use)
    sentence = with_account.refusal("remove", "aggregate", "account", "--yes")
    assert "account is needed by shop/component.py, outside its own entry" in sentence


def test_what_is_in_a_virtual_environment_or_is_no_python_of_today_is_not_looked_at(with_account):
    environment = with_account.folder / "venv"
    environment.mkdir()
    (environment / "pyvenv.cfg").touch()
    (environment / "theirs.py").write_text("print 'account'")
    (with_account.folder / "tests" / "old.py").write_text("print 'old'")
    with_account.shop("remove", "aggregate", "account", "--yes")


def test_what_another_aggregate_names_is_not_removed(with_account):
    with_account.shop("new", "aggregate", "box")
    listed = with_account.folder / "shop" / "component.py"
    others = 'name="box", others={"box_id": "account"},'
    listed.write_text(listed.read_text().replace('name="box",', others))
    sentence = with_account.refusal("remove", "aggregate", "account", "--yes")
    assert "account is needed by box" in sentence


def test_what_is_not_there_is_not_removed(with_account):
    assert "There is no aggregate box. The aggregates are: account." in with_account.refusal(
        "remove", "aggregate", "box"
    )


def test_a_dry_run_of_a_removal_changes_nothing(with_account):
    before = with_account.files()
    said = with_account.shop("remove", "aggregate", "account", "--dry-run")
    assert ["delete", "shop/domain/account.py"] in [line.split() for line in said.splitlines()]
    assert with_account.files() == before


def test_whoever_does_not_say_yes_keeps_it(with_account):
    before = with_account.files()
    result = with_account.python("shop", "remove", "aggregate", "account")
    assert "Remove account? [y/N]" in result.stdout
    assert result.returncode == 1
    assert with_account.files() == before


def test_without_git_a_person_is_warned_and_a_migration_drops_the_table(with_account):
    shutil.move(with_account.folder / ".git", with_account.folder.parent / "git")
    try:
        said = with_account.shop("remove", "aggregate", "account", "--yes")
        assert "deleted files cannot be restored" in said
        assert list(with_account.folder.glob("shop/persistence/migrations/*_removed.py"))
    finally:
        shutil.move(with_account.folder.parent / "git", with_account.folder / ".git")


def test_an_aggregate_with_the_name_of_the_sample_is_like_any_other(project):
    (project.folder / "contract").mkdir(exist_ok=True)
    (project.folder / "contract" / "0.1.0.json").write_text("{}")
    project.commit()
    before = project.files()
    project.shop("new", "aggregate", "entity")
    project.shop("remove", "aggregate", "entity", "--yes")
    assert project.files() == before


@pytest.mark.long
def test_the_first_aggregate_can_go_once_there_is_another(with_account):
    with_account.shop("new", "aggregate", "box")
    assert "update it yourself" not in with_account.shop("remove", "aggregate", "account", "--yes")
    assert lint(with_account) == ""
    with_account.shop("migrate")
    assert "There is no box" in with_account.refusal("show", str(uuid4()))
