"""Fixtures for all tests of this folder."""

from tests.support.own_tables import samples_have_own_tables

__all__ = ["samples_have_own_tables"]
