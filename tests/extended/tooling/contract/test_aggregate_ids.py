"""The catalogue describes integer and text ids."""

import pytest
from jsonschema import Draft7Validator

from tests.sample.natural_ids import AGGREGATES
from tests.support.component import settings
from worker.composition import compose
from worker.tooling.contract.document import build_asyncapi_document
from worker.tooling.contract.page import render_catalogue_page

DOCUMENT = build_asyncapi_document(compose(settings(), AGGREGATES), "1")
MESSAGES = DOCUMENT["components"]["messages"]


@pytest.mark.parametrize("name", MESSAGES)
def test_the_examples_fit_their_schemas(name):
    assert MESSAGES[name]["examples"]
    for example in MESSAGES[name]["examples"]:
        for part in ("headers", "payload"):
            errors = Draft7Validator(MESSAGES[name][part]).iter_errors(example[part])
            assert [error.message for error in errors] == []


@pytest.mark.parametrize(
    ("name", "key"),
    [("article.Added", "sku"), ("article.Snapshot", "id"), ("invoice.Issued", "invoice_id")],
)
def test_the_header_of_an_example_is_its_id_as_text(name, key):
    (example,) = MESSAGES[name]["examples"]
    assert example["headers"]["aggregate-id"] == str(example["payload"][key])


def test_a_text_id_has_the_limits_of_text_ids():
    sku = Draft7Validator(MESSAGES["article.AddArticle"]["payload"]["properties"]["sku"])
    assert all(map(sku.is_valid, ["LAMP", "007", "a/b", "Žofie", "a 🙂", "x" * 200]))
    assert not any(map(sku.is_valid, ["", "x" * 201, "a\tb", "a\u2028b", "\ud800", 7]))


def test_the_page_does_not_take_the_id_of_one_kind_for_that_of_all():
    assert "It is unique within its <code>aggregate-type</code>." in render_catalogue_page(DOCUMENT)
