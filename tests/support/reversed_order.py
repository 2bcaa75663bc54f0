"""A plugin of pytest that reverses the order which all others have given the tests."""

import pytest


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    items.reverse()
