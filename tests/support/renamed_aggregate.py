"""Aggregates in a module of the tests: `AGGREGATES=tests.support.renamed_aggregate`."""

from dataclasses import replace

from tests.sample.things import THING

AGGREGATES = (replace(THING, name="first"),)
