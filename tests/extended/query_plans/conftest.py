"""Fixtures for all tests of this folder."""

from tests.support.warm_caches import warm_caches

__all__ = ["warm_caches"]
