"""Fixtures for all tests of this folder."""

from tests.support.statement_cache import shared_statements

__all__ = ["shared_statements"]
