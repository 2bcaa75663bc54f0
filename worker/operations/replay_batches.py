"""Split the dead letters of a replay into batches that keep the order of each aggregate."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence

# A batch is closed after this many dead letters were postponed because their aggregate is in it.
MAX_POSTPONED_PER_BATCH = 1000

# Returns, for the ids of some dead letters, a key that identifies the aggregate of each.
AggregateKeyLookup = Callable[[Sequence[int]], Mapping[int, Hashable]]


def plan_replay_batches(
    letter_ids: Sequence[int], look_up_keys: AggregateKeyLookup, batch_sizes: Iterable[int]
) -> Iterator[list[int]]:
    """Split dead-letter ids into ordered batches with at most one dead letter of each aggregate.

    A replay waits for each batch before it sends the next one. The commands of an aggregate are
    therefore applied in order, whichever consumers take them.
    """
    unread_ids = deque(letter_ids)
    candidates = deque[tuple[int, Hashable]]()
    for size in batch_sizes:
        batch_by_aggregate: dict[Hashable, int] = {}
        postponed: list[tuple[int, Hashable]] = []
        while len(batch_by_aggregate) < size and len(postponed) < MAX_POSTPONED_PER_BATCH:
            if not candidates:
                if not unread_ids:
                    break
                next_ids = [unread_ids.popleft() for _ in range(min(size, len(unread_ids)))]
                keys = look_up_keys(next_ids)
                candidates.extend((next_id, keys.get(next_id, next_id)) for next_id in next_ids)
            letter_id, aggregate_key = candidates.popleft()
            if aggregate_key in batch_by_aggregate:
                postponed.append((letter_id, aggregate_key))
            else:
                batch_by_aggregate[aggregate_key] = letter_id
        if not batch_by_aggregate:
            return
        candidates.extendleft(reversed(postponed))
        yield list(batch_by_aggregate.values())
