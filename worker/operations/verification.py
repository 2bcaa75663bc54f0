"""Checks stored aggregates against the current classes, either all of them or a sample."""

from collections import Counter
from collections.abc import Iterator, Sequence, Set
from time import monotonic
from typing import Any, NamedTuple

from persistence.aggregates.field_types import WRONG_TYPE_REMEDY, WrongType
from persistence.aggregates.verification import (
    AggregatePageCheckResult,
    ForeignAggregate,
    StoredAggregateProblem,
    UnknownStoredJsonKeys,
    verify_stored_aggregates_by_page,
)
from persistence.config.masking import mask_secrets
from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from worker.amqp.shards import ROUTING_KEYS, routing_key
from worker.amqp.wire import to_storable_text
from worker.definition.aggregate import Aggregate
from worker.runtime.units import format_count_with_noun

SAMPLE_SECONDS = 2.0
PROBLEM_AGGREGATE_NOT_LOADABLE = "cannot-be-loaded"
PROBLEM_UNKNOWN_STORED_FIELDS = "unknown-parts"
PROBLEM_WRONG_SHARD = "wrong-shard"
PROBLEM_WRONG_TYPE = "wrong-type"


def verify_all_stored_aggregates(
    aggregate: Aggregate, database: Database, shard_keys: Set[str] = frozenset()
) -> Iterator[AggregatePageCheckResult]:
    """Check that all stored aggregates of one type can be loaded, and belong to this shard."""
    aggregate.mapping.apply()
    keys = shard_keys or ROUTING_KEYS
    return verify_stored_aggregates_by_page(
        database,
        aggregate.mapping.dto,
        aggregate.aggregate,
        lambda aggregate_id: routing_key(aggregate_id) not in keys,
    )


def aggregate_problem_to_json(
    aggregate: Aggregate, problem: StoredAggregateProblem
) -> dict[str, Any]:
    """Return a problem with a stored aggregate as the JSON object that `verify` prints.

    `problem` is one of these:

    - `cannot-be-loaded`: Typical causes are a new part without a default, a removed member of an
      enum, and a stricter `__post_init__` of a value object. Each attempt of the aggregate's
      commands fails, and snapshots leave it out. Other aggregates are not affected.
    - `unknown-parts`: A part of a value object was renamed or removed. It stays stored while the
      value is unchanged. A command that changes the value drops it. That attempt fails instead if
      a newer release has migrated the database.
    - `wrong-type`: The handler gets a value of another type than its DTO declares, as with a NULL
      in a field that is not optional, or with a column type of your own.
    - `wrong-shard`: The aggregate was stored before `SHARD_KEYS` was set. No command reaches it,
      and its owner can create it again.

    JSON keys:
        aggregate (string): The type of the aggregate.
        table (string): The table that has the value.
        id (string or integer): The id of the aggregate.
        field (string or null): The field that has the value, if it is known.
        problem (string): The kind of problem.
        reason (string): Its description, which may quote a stored value.
    """
    if isinstance(problem, UnknownStoredJsonKeys):
        kind = PROBLEM_UNKNOWN_STORED_FIELDS
        reason = f"The class does not know the stored parts {', '.join(problem.parts)}."
    elif isinstance(problem, ForeignAggregate):
        kind = PROBLEM_WRONG_SHARD
        reason = f"SHARD_KEYS lacks its routing key {routing_key(problem.aggregate_id)}."
    elif isinstance(problem, WrongType):
        kind = PROBLEM_WRONG_TYPE
        reason = f"{problem.reason} {WRONG_TYPE_REMEDY}"
    else:
        kind = PROBLEM_AGGREGATE_NOT_LOADABLE
        reason = problem.cause
    return {
        "aggregate": aggregate.name,
        "table": problem.table,
        "id": problem.aggregate_id,
        "field": problem.field,
        "problem": kind,
        "reason": to_storable_text(mask_secrets(reason)),
    }


class StoredAggregateWarning(NamedTuple):
    """A warning about a problem found in a sample of stored aggregates, without stored values."""

    sentence: str
    remedy: str
    headline: str = "Stored aggregates do not match their class."
    code: str = "aggregates-mismatch"


def spot_check_stored_aggregates(
    aggregates: Sequence[Aggregate], database: Database, shard_keys: Set[str] = frozenset()
) -> list[StoredAggregateWarning]:
    """Check stored aggregates for about `SAMPLE_SECONDS`, and at least one page of each kind.

    Raises:
        PersistenceError: The database cannot be read.
    """
    warnings = []
    for aggregate in aggregates:
        deadline = monotonic() + SAMPLE_SECONDS / len(aggregates)
        checked = 0
        counts = Counter[tuple[type, str]]()
        examples: dict[tuple[type, str], StoredAggregateProblem] = {}
        for page in verify_all_stored_aggregates(aggregate, database, shard_keys):
            checked += page.aggregate_count
            for problem in page.problems:
                group = (type(problem), problem.place)
                counts[group] += 1
                examples.setdefault(group, problem)
            if checked and monotonic() > deadline:
                break
        warnings += [
            _build_stored_aggregate_warning(examples[group], counts[group], checked)
            for group in examples
        ]
    return warnings


def _build_stored_aggregate_warning(
    example: StoredAggregateProblem, count: int, checked: int
) -> StoredAggregateWarning:
    checked_text = format_count_with_noun(checked, "aggregate")
    scope = f"in {count:,} of {checked_text} checked, such as {example.aggregate_id}"
    if isinstance(example, ForeignAggregate):
        return StoredAggregateWarning(
            f"{example.place} has a routing key of another shard {scope}.",
            f"No command reaches them. Run `{cli_program_name()} verify`, and see"
            " docs/how-to/shards.md.",
            headline="Stored aggregates belong to another shard.",
            code="foreign-aggregates",
        )
    if isinstance(example, WrongType):
        return StoredAggregateWarning(f"{example.reason} That is so {scope}.", WRONG_TYPE_REMEDY)
    if isinstance(example, UnknownStoredJsonKeys):
        parts = ", ".join(example.parts)
        sentence = f"{example.place} has parts that its class does not know ({parts}) {scope}."
        consequence = "A change of such a value drops them, or fails if the schema is newer."
    else:
        sentence = f"{example.place} cannot be loaded {scope}."
        consequence = "Their commands fail."
    remedy = (
        f"{consequence} Run `{cli_program_name()} verify`, and see docs/how-to/change-a-class.md."
    )
    return StoredAggregateWarning(sentence, remedy)
