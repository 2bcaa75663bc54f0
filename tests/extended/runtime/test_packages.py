"""Others have packages of our names: ours are found all the same, or a sentence says whose are."""

import subprocess
from pathlib import Path

import pytest

from tests.support.project import PACKAGES, PYTHON, ROOT, environment
from worker.cli.errors import OPTIONAL_PACKAGES


@pytest.fixture
def installed(tmp_path: Path) -> Path:
    """A folder with our packages, in which pip lists what else it has installed."""
    folder = tmp_path / "site-packages"
    folder.mkdir()
    for package in PACKAGES:
        (folder / package).symlink_to(ROOT / package)
    record(folder, "ddd_component", "domain/__init__.py", "worker/__main__.py")
    record(folder, "harmless", "harmless/domain/__init__.py", "domains/__init__.py")
    return folder


def record(folder: Path, distribution: str, *files: str) -> None:
    lines = "".join(f"{file},sha256=x,1\n" for file in files)
    (folder / f"{distribution}-1.0.dist-info").mkdir()
    (folder / f"{distribution}-1.0.dist-info" / "RECORD").write_text(lines)


def start(installed: Path, before: str = "") -> tuple[int, str]:
    """Ask for help in a folder with a `domain` of its own, which comes first on Python's path."""
    inside = installed.parent / "shop"
    (inside / "domain").mkdir(parents=True)
    (inside / "domain" / "__init__.py").touch()
    result = subprocess.run(
        [PYTHON, "-c", f"{before}\nfrom worker.__main__ import main\nmain()", "--help"],
        cwd=inside,
        env=environment(PYTHONPATH=str(installed)),
        capture_output=True,
        text=True,
        check=False,
    )
    return result.returncode, result.stderr


def test_our_packages_are_found_behind_others_of_their_names(installed):
    assert start(installed) == (0, "")


def test_a_package_of_our_name_that_was_imported_before_is_named(installed):
    code, told = start(installed, before="import domain")
    assert code == 1
    assert "shop/domain has the name domain, which ddd-component needs" in told
    assert told.count("\n") == 1


def test_a_distribution_that_has_files_in_our_packages_is_named(installed):
    record(installed, "office", "domain/__init__.py", "office.py")
    code, told = start(installed)
    assert code == 1
    assert told.startswith("Error: The distribution office has a package domain, as ddd-component")


def run_beside_own_schemas(folder: Path, path: str, *arguments: str) -> str:
    (folder / path).parent.mkdir(exist_ok=True)
    (folder / path).write_text("WalletIn = dict\n")
    (folder / "wallet.py").write_text("from schemas import WalletIn\n")
    variables = environment(AGGREGATES="wallet")
    command = [PYTHON, *arguments]
    result = subprocess.run(
        command, cwd=folder, env=variables, capture_output=True, text=True, check=False
    )
    assert result.returncode == 1
    return result.stderr.splitlines()[-1]


@pytest.mark.parametrize("path", ["schemas.py", "schemas/__init__.py"])
@pytest.mark.parametrize(
    "arguments",
    [
        ("-c", "from worker import Client"),
        ("-c", "import schemas; from worker import Client"),
        ("-c", "import schemas, worker; worker.main()"),
        ("-m", "worker", "migrate"),
    ],
)
def test_an_applications_module_of_our_name_is_named_with_the_ways_out(tmp_path, path, arguments):
    error = run_beside_own_schemas(tmp_path, path, *arguments)
    assert f"{tmp_path / path.removesuffix('/__init__.py')} has the name schemas" in error
    assert "Rename it" in error
    assert "over AMQP" in error


def test_what_runs_the_component_needs_no_extra():
    hide_packages = f"import sys; sys.modules.update(dict.fromkeys({OPTIONAL_PACKAGES}))"
    script = f"{hide_packages}; import worker.cli.processes"
    subprocess.run([PYTHON, "-c", script], cwd=ROOT, env=environment(), check=True)


@pytest.mark.slow
def test_a_consumer_does_not_load_the_operations():
    program = "import sys, worker.cli.processes; print(*sys.modules)"
    modules = subprocess.check_output([PYTHON, "-c", program], cwd=ROOT, text=True).split()
    assert "worker.consumer.consumer" in modules
    assert "worker.operations" not in modules
