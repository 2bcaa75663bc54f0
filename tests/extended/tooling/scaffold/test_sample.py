# This goes with the sample aggregate.
"""What is made from the sample, and what it cannot be called."""

import re

import pytest

from worker.tooling.scaffold import creation, sample
from worker.tooling.scaffold.aggregate_list import AggregateList
from worker.tooling.scaffold.layout import INSTALL_FOLDER, aggregates_module_path
from worker.tooling.scaffold.names import NameSpellings

CART = NameSpellings("shopping_cart")


@pytest.mark.parametrize(
    ("package", "obstacle"),
    [
        ("messages", "domain/messages.py already exists"),
        ("repository", "domain/repository.py already exists"),
        ("exceptions", "domain/exceptions.py already exists"),
        ("codec", "schemas/codec.py already exists"),
        ("mapping", "persistence/mapping.py already exists"),
        ("migrations", "persistence/migrations already exists"),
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
    is_taken = (
        package
        in AggregateList((INSTALL_FOLDER / aggregates_module_path()).read_text()).entries_by_name
    )  # by a team
    assert all(
        is_taken and o.endswith("exists")
        for o in creation.find_aggregate_name_conflicts(NameSpellings(package))
    )


def test_nothing_of_the_sample_s_name_is_left_in_what_is_made():
    for path, text in sample.render_aggregate_templates(CART).items():
        assert not re.search("entit(y|ies)", path)
        assert not re.search("(?<!id)entit(y|ies)", text, re.IGNORECASE)


def test_nothing_that_is_made_calls_itself_a_sample():
    for text in sample.render_aggregate_templates(CART).values():
        assert "sample" not in text.lower()


def test_a_generated_aggregate_does_not_get_the_old_name_of_the_handler():
    source = sample.render_aggregate_templates(CART)["domain/shopping_cart.py"]
    assert "class ShoppingCartHandler(CommandHandler[ShoppingCart]):" in source
    assert "CommandHandler =" not in source
    assert "#" not in source
