"""What an aggregate may be called, and what comes of its name in the text of the sample."""

import pytest

from worker.runtime.exceptions import InvalidInput
from worker.tooling.scaffold.names import (
    NameSpellings,
    check_not_python_keyword_or_builtin,
    identifiers_clashing_after_rename,
    parse_name_spellings,
    replace_sample_aggregate_name,
)


@pytest.mark.parametrize("text", ["shopping-cart", "shopping_cart", "ShoppingCart", "shoppingCart"])
def test_two_words_are_one_name_however_they_are_written(text):
    name = parse_name_spellings(text)
    forms = "shopping_cart", "ShoppingCart", "shopping_carts"
    assert (name.package, name.class_name, name.table) == forms


@pytest.mark.parametrize(
    ("text", "package", "class_name"),
    [
        ("account", "account", "Account"),
        ("HTTPServer", "http_server", "HttpServer"),
        ("SKU", "sku", "Sku"),
        ("cart-2", "cart_2", "Cart2"),
        ("license", "license", "License"),
    ],
)
def test_a_name_becomes_a_package_and_a_class(text, package, class_name):
    name = parse_name_spellings(text)
    check_not_python_keyword_or_builtin(name)
    assert (name.package, name.class_name) == (package, class_name)


@pytest.mark.parametrize(
    ("text", "table"),
    [
        ("account", "accounts"),
        ("box", "boxes"),
        ("bus", "buses"),
        ("match-day", "match_days"),
        ("branch", "branches"),
        ("dish", "dishes"),
        ("category", "categories"),
        ("day", "days"),
        ("person", "persons"),
        ("order-entry", "order_entries"),
    ],
)
def test_a_table_is_named_by_the_plural(text, table):
    assert parse_name_spellings(text).table == table


@pytest.mark.parametrize(
    "text", ["", " ", "2nd", "účet", "a b", "cart!", "-cart", "cart_", "a__b", "x/y", "ﬁ", "a\n"]
)
def test_what_is_no_word_is_refused_with_an_example(text):
    with pytest.raises(InvalidInput, match=r"is not a valid name. Use words of ASCII letters"):
        parse_name_spellings(text)


@pytest.mark.parametrize("text", ["class", "import", "match", "type", "None", "none", "list"])
def test_a_word_of_python_s_own_is_refused(text):
    with pytest.raises(InvalidInput, match=r"a Python keyword or built-in. Choose another name"):
        check_not_python_keyword_or_builtin(parse_name_spellings(text))


def test_an_exception_of_python_s_own_is_refused_as_a_class():
    with pytest.raises(InvalidInput, match="Warning is a Python keyword or built-in"):
        check_not_python_keyword_or_builtin(parse_name_spellings("warning"))


def test_a_name_that_makes_names_too_long_for_a_database_is_refused():
    parse_name_spellings("a" * 30)
    with pytest.raises(InvalidInput, match=r"too long. Use at most 30"):
        parse_name_spellings("a" * 31)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("entity.update(entities)", "shopping_cart.update(shopping_carts)"),
        ("from domain.entity import EntityID", "from domain.shopping_cart import ShoppingCartID"),
        ("new_entity_id, identity", "new_shopping_cart_id, identity"),
        ('type = "entity.Create"', 'type = "shopping_cart.Create"'),
        ("Feature: Entity", "Feature: ShoppingCart"),
        ("tests/features/test_entity.py", "tests/features/test_shopping_cart.py"),
    ],
)
def test_the_name_of_the_sample_is_replaced_in_each_of_its_forms(text, expected):
    assert replace_sample_aggregate_name(text, NameSpellings("shopping_cart")) == expected


def test_a_name_that_holds_the_sample_s_is_put_in_once():
    assert (
        replace_sample_aggregate_name("entity = entities", NameSpellings("entity_group"))
        == "entity_group = entity_groups"
    )


def test_an_identifier_that_would_stand_for_two_things_is_found():
    assert identifiers_clashing_after_rename(
        "class Entity(Event): ...", NameSpellings("event")
    ) == {"Event"}
    assert (
        identifiers_clashing_after_rename(
            "class Entity(Event): ...  # account", NameSpellings("account")
        )
        == set()
    )
