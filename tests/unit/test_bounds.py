"""The versions of libraries that may be installed: old ones too, but only what was tried."""

import re
import tomllib
from itertools import chain

import pytest
from packaging.requirements import Requirement
from packaging.version import Version

from tests.support.project import ROOT

WITH_PRIVATE_NAMES = (
    "pika",
    "sqlalchemy",
    "alembic",
    "marshmallow",
    "psycopg",
    "uvicorn",
    "apispec",
)
# What an application may have pinned or locked two years ago.
OF_AN_APPLICATION = {"uvicorn": "0.32.0", "click": "8.1.7", "rich": "13.9.4"}
# Defects that `make test-lowest` would not show.
DEFECTIVE = [
    ("apispec", "6.8.0"),
    ("marshmallow", "3.26.1"),
    ("marshmallow", "4.0.1"),
    ("marshmallow", "4.1.1"),
    ("cronsim", "2.8"),
]


@pytest.fixture(scope="module")
def wanted() -> list[Requirement]:
    """Return what users install: the dependencies, and all extras but `dev`."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    extras = [texts for name, texts in project["optional-dependencies"].items() if name != "dev"]
    requirements = map(Requirement, chain(project["dependencies"], *extras))
    return [each for each in requirements if each.name != project["name"]]


def locked(name: str, lock: str) -> Version:
    (text,) = re.findall(rf"^{name}==(\S+)", (ROOT / lock).read_text(), re.MULTILINE)
    return Version(text)


def is_allowed(wanted: list[Requirement], name: str, version: Version | str) -> bool:
    ranges = [each.specifier for each in wanted if each.name == name]
    assert ranges
    return all(version in allowed for allowed in ranges)


@pytest.mark.parametrize(("name", "version"), OF_AN_APPLICATION.items())
def test_an_application_can_keep_its_older_libraries(wanted, name, version):
    assert is_allowed(wanted, name, version)


@pytest.mark.parametrize(("name", "version"), DEFECTIVE)
def test_a_defective_version_is_not_allowed(wanted, name, version):
    assert not is_allowed(wanted, name, version)


def test_the_lowest_lock_has_exactly_the_lower_bounds(wanted):
    for requirement in wanted:
        (bound,) = (each.version for each in requirement.specifier if each.operator == ">=")
        assert locked(requirement.name, "requirements-lowest.lock") == Version(bound), requirement


@pytest.mark.parametrize("name", WITH_PRIVATE_NAMES)
@pytest.mark.parametrize("lock", ["requirements.lock", "requirements-dev.lock"])
def test_with_private_names_the_highest_minor_version_is_that_of_the_lock(wanted, name, lock):
    version = locked(name, lock)
    assert is_allowed(wanted, name, version)
    for requirement in wanted:
        if requirement.name == name:
            assert f"{version.major}.{version.minor + 1}.0" not in requirement.specifier


def test_of_other_libraries_each_later_minor_version_is_allowed(wanted):
    for name in {each.name for each in wanted} - {*WITH_PRIVATE_NAMES}:
        major = locked(name, "requirements-dev.lock").major
        assert is_allowed(wanted, name, f"{major}.999"), name
