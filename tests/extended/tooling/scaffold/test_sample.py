"""What is made from the sample, and what it cannot be called."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from worker.tooling.scaffold import creation, sample
from worker.tooling.scaffold.names import NameSpellings

CART = NameSpellings("shopping_cart")
FILES = (
    "component.py",
    "domain/money.py",
    "domain/billing/rules.py",
    "schemas/codec.py",
    "persistence/mapping.py",
    "persistence/migrations/README",
)


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Make `kiosk`, whose files are empty, the current project."""
    for path in (tmp_path / "kiosk" / name for name in FILES):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("AGGREGATES", "kiosk.component")
    yield
    for name in ("kiosk", "kiosk.component"):
        sys.modules.pop(name, None)


@pytest.mark.parametrize(
    ("package", "obstacle"),
    [
        ("money", "kiosk/domain/money.py already exists"),
        ("billing", "kiosk/domain/billing already exists"),
        ("codec", "kiosk/schemas/codec.py already exists"),
        ("mapping", "kiosk/persistence/mapping.py already exists"),
        ("migrations", "kiosk/persistence/migrations already exists"),
        ("retry", "the table retries already exists"),
        ("dead_letter", "the table dead_letters already exists"),
        ("command", "`Command` has another meaning in the template domain/entity.py"),
        ("event", "`Event` has another meaning in the template domain/entity.py"),
        ("created", "`Created` has another meaning in the template domain/entity.py"),
        ("world", "`world` has another meaning in the template tests/features/test_entity.py"),
    ],
)
def test_a_name_that_something_else_has_is_refused(package, obstacle):
    assert any(
        found.startswith(obstacle)
        for found in creation.find_aggregate_name_conflicts(NameSpellings(package))
    )


@pytest.mark.parametrize("package", ["account", "shopping_cart", "handlers", "entity_group", "box"])
def test_nothing_stands_in_the_way_of_a_good_name(package):
    assert list(creation.find_aggregate_name_conflicts(NameSpellings(package))) == []


def test_the_sample_has_each_passage_that_another_id_type_replaces():
    templates = sample.read_aggregate_templates()
    for path, replacements in sample._replacements_by_template_path(int).items():
        assert [old for old in replacements if old not in templates[path]] == []


def test_nothing_of_the_sample_s_name_is_left_in_what_is_made():
    for path, text in sample.render_aggregate_templates(CART).items():
        assert not re.search("entit(y|ies)", path)
        assert not re.search("(?<!id)entit(y|ies)", text, re.IGNORECASE)


def test_nothing_that_is_made_calls_itself_a_sample():
    for text in sample.render_aggregate_templates(CART).values():
        assert "sample" not in text.lower()
