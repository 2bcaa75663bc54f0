"""Checks stored aggregates against the current classes, either all of them or a sample."""

from collections import Counter
from collections.abc import Iterator, Sequence
from time import monotonic
from typing import Any, NamedTuple

from persistence.aggregates.verification import CheckedPage, Problem, UnknownParts, check_pages
from persistence.config.masking import mask_secrets
from persistence.config.project import program_name
from persistence.engine.database import Database
from worker.aggregate_entry import Aggregate
from worker.amqp.storable import to_storable_text
from worker.runtime.units import format_count

SAMPLE_SECONDS = 2.0
CANNOT_BE_LOADED = "cannot-be-loaded"
UNKNOWN_PARTS = "unknown-parts"


def check_all_stored(aggregate: Aggregate, database: Database) -> Iterator[CheckedPage]:
    """Load every stored aggregate of one kind, and yield the result of each page."""
    aggregate.mapping.apply()
    return check_pages(database, aggregate.mapping.dto, aggregate.aggregate)


def describe_problem(aggregate: Aggregate, problem: Problem) -> dict[str, Any]:
    """Return a problem with a stored aggregate as the JSON object that `verify` prints."""
    if isinstance(problem, UnknownParts):
        kind = UNKNOWN_PARTS
        reason = f"The class does not know the stored parts {', '.join(problem.parts)}."
    else:
        kind = CANNOT_BE_LOADED
        reason = problem.cause
    return {
        "aggregate": aggregate.name,
        "table": problem.table,
        "id": problem.aggregate_id,
        "field": problem.field,
        "problem": kind,
        "reason": to_storable_text(mask_secrets(reason)),
    }


class SampleWarning(NamedTuple):
    """A warning about a problem found in a sample of stored aggregates, without stored values."""

    sentence: str
    remedy: str


def check_sample(aggregates: Sequence[Aggregate], database: Database) -> list[SampleWarning]:
    """Check stored aggregates for about `SAMPLE_SECONDS`, and at least one page of each kind.

    Raises:
        PersistenceError: The database cannot be read.
    """
    warnings = []
    for aggregate in aggregates:
        deadline = monotonic() + SAMPLE_SECONDS / len(aggregates)
        checked = 0
        counts = Counter[tuple[type, str]]()
        examples: dict[tuple[type, str], Problem] = {}
        for page in check_all_stored(aggregate, database):
            checked += page.aggregate_count
            for problem in page.problems:
                group = (type(problem), problem.place)
                counts[group] += 1
                examples.setdefault(group, problem)
            if monotonic() > deadline:
                break
        warnings += [_build_warning(examples[group], counts[group], checked) for group in examples]
    return warnings


def _build_warning(example: Problem, count: int, checked: int) -> SampleWarning:
    checked_text = format_count(checked, "aggregate")
    scope = f"in {count:,} of {checked_text} checked, such as {example.aggregate_id}"
    if isinstance(example, UnknownParts):
        parts = ", ".join(example.parts)
        sentence = f"{example.place} has parts that its class does not know ({parts}) {scope}."
        consequence = "A command that changes such a value loses them."
    else:
        sentence = f"{example.place} cannot be loaded {scope}."
        consequence = "Their commands fail."
    remedy = f"{consequence} Run `{program_name()} verify`, and see docs/changing-classes.md."
    return SampleWarning(sentence, remedy)
