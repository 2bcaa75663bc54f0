"""tools/setup.sh: the packages that it installs in a fresh clone, and its output."""

import os
import re
import shutil
import subprocess

import pytest

from tests.support.project import ROOT

# Stands for .venv/bin/python: its pip says something, and ends when somebody has seen that.
PYTHON = """#!/bin/sh
[ "$1" = -c ] && exit 0
echo "Collecting patience==1.0"
[ -p seen ] && read -r _ <seen && exit 0
echo "ERROR: no network" >&2
exit 1
"""


def packages(lock):
    """Return name and version of each package that a lock file lists."""
    return set(re.findall(r"^[a-z]\S+==\S+", (ROOT / lock).read_text(), re.MULTILINE))


def test_few_packages_are_enough_to_run():
    assert 10 < len(packages("requirements.lock")) <= 40


def test_tests_run_with_the_very_packages_that_the_component_has():
    assert packages("requirements.lock") <= packages("requirements-dev.lock")


@pytest.mark.parametrize(
    ("target", "lock"),
    [("demo", ""), ("run", ""), ("test", "-dev"), ("lint", "-dev"), ("setup", "-dev")],
)
def test_a_target_installs_what_it_needs(target, lock):
    dry = ["make", "--dry-run", "--always-make", target]
    printed = subprocess.run(dry, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    assert re.findall(r"setup\.sh (\S+)", printed) == [f"requirements{lock}.lock"]


@pytest.fixture
def clone(tmp_path):
    """A folder with the set-up, and a Python of the test's own in .venv."""
    (tmp_path / "tools").mkdir()
    (tmp_path / ".venv" / "bin").mkdir(parents=True)
    (tmp_path / "requirements.lock").write_text("patience==1.0\n")
    shutil.copy(ROOT / "tools" / "setup.sh", tmp_path / "tools")
    python = tmp_path / ".venv" / "bin" / "python"
    python.write_text(PYTHON)
    python.chmod(0o755)
    return tmp_path


def set_up(clone):
    words = ["sh", clone / "tools" / "setup.sh", "requirements.lock"]
    pipe = subprocess.PIPE
    return subprocess.Popen(words, stdout=pipe, stderr=pipe, text=True, start_new_session=True)


@pytest.mark.slow
def test_who_waits_for_an_installation_sees_how_far_it_is(clone):
    os.mkfifo(clone / "seen")
    with set_up(clone) as process:
        assert process.stdout.readline() == "Installing the 1 packages of requirements.lock ...\n"
        progress = next(line for line in process.stdout if "Collecting" in line)
        assert re.fullmatch(r" +\d+ s  Collecting patience==1\.0\n", progress)
        (clone / "seen").write_text("yes\n")
    assert process.returncode == 0


def test_an_installation_that_fails_says_why(clone):
    with set_up(clone) as process:
        _, errors = process.communicate(timeout=60)
    assert "ERROR: no network\nmake setup: this failed: Installing" in errors
    assert process.returncode == 1
