"""The sample `entity`, and orders, which can be removed: `AGGREGATES` of a test."""

from tests.sample.aggregates import ORDER
from worker.aggregates import AGGREGATES as OURS

AGGREGATES = (*OURS, ORDER)
