"""Fixtures for all tests of the console."""

from typing import Any

import pytest
from jinja2 import Undefined

from tests.support.statement_cache import shared_statements
from worker.console.templating import JINJA_ENVIRONMENT

__all__ = ["shared_statements"]


@pytest.fixture(autouse=True)
def strict_template_attributes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Fail as soon as a template reads an attribute that does not exist.

    `StrictUndefined` alone is not enough: tests such as `is none` accept an undefined value.
    """
    get_attribute = JINJA_ENVIRONMENT.getattr

    def get_existing_attribute(owner: Any, name: str) -> Any:
        value = get_attribute(owner, name)
        if isinstance(value, Undefined):
            pytest.fail(f"A template reads {name!r}, which {type(owner).__name__} lacks.")
        return value

    monkeypatch.setattr(JINJA_ENVIRONMENT, "getattr", get_existing_attribute)
