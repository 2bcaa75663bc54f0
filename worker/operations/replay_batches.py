"""Dead letters are sent again: one, or many in batches that wait for each other."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence

LOOK_AHEAD = 1000  # letters that are looked at for a batch of as many aggregates

Owners = Callable[[Sequence[int]], Mapping[int, Hashable]]


def batches(ids: Sequence[int], owners: Owners, sizes: Iterable[int]) -> Iterator[list[int]]:
    """Give the ids in their order, in batches in which no aggregate comes twice.

    A batch is waited for before the next is sent, so that what was first is applied first,
    whichever consumers take it. `owners` tells of some letters whose they are.
    """
    left, seen = deque(ids), deque[tuple[int, Hashable]]()
    for size in sizes:
        taken: dict[Hashable, int] = {}
        behind: list[tuple[int, Hashable]] = []
        while len(taken) < size and len(behind) < LOOK_AHEAD and (seen or left):
            if not seen:
                more = [left.popleft() for _ in range(min(size, len(left)))]
                owner_by_id = owners(more)
                seen.extend((each, owner_by_id.get(each, each)) for each in more)
            letter_id, owner = seen.popleft()
            if owner in taken:
                behind.append((letter_id, owner))
            else:
                taken[owner] = letter_id
        if not taken:
            return
        seen.extendleft(reversed(behind))
        yield list(taken.values())
