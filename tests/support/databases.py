"""A mark for tests whose behaviour is the same on both kinds of database."""

import pytest

on_sqlite = pytest.mark.parametrize("database", ["sqlite"], indirect=True)
