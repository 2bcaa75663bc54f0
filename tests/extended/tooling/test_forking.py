"""The processes of tests are forks, unless a test needs a new one."""

import os

import pytest

from tests.support import interpreter
from tests.support.project import ROOT, environment

PROGRAM = "import sys; print('sqlalchemy' in sys.modules, 'worker' in sys.modules); sys.exit(3)"


def imported_at_start(folder, variables):
    (folder / "program.py").write_text(PROGRAM)
    result = interpreter.run(["program"], variables, folder)
    assert result.returncode == 3, result.stderr
    return result.stdout.split()


def test_a_fork_has_the_imports_with_the_whole_environment_and_with_a_minimal_one(tmp_path):
    for variables in (os.environ, environment()):
        assert imported_at_start(tmp_path, variables) == ["True", "True"]


def test_a_fork_imports_the_packages_of_another_checkout_itself(tmp_path):
    (tmp_path / "other" / "worker").mkdir(parents=True)
    variables = environment(PYTHONPATH=f"{tmp_path / 'other'}:{ROOT}")
    assert imported_at_start(tmp_path, variables) == ["True", "False"]


def test_a_variable_that_the_interpreter_reads_gets_a_new_process(tmp_path):
    assert imported_at_start(tmp_path, environment(PYTHONHASHSEED="4711")) == ["False", "False"]


@pytest.mark.new_processes
def test_the_mark_gets_a_new_process(tmp_path):
    assert imported_at_start(tmp_path, environment()) == ["False", "False"]
