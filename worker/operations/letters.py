"""Dead letters: read by today's decoder, written as lines of JSON, and corrected."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass
from typing import Any, NamedTuple
from uuid import UUID

from persistence.messages.dead_letters import DeadLetterView
from persistence.operations.letters import DeadLetterViews
from worker.component import Component
from worker.operations.decoding import owner_of, read_letter
from worker.runtime.exceptions import Missing, NotReplayable


@dataclass
class Preview:
    """What a replay would send, and why it would leave the others."""

    readable: int
    left: dict[int, str]
    reasons: list[tuple[str, int]]  # each with its number of letters, the most frequent first


class Hit(NamedTuple):
    """Whom dead letters hit: aggregates (the most hit with kind, id and number), and senders."""

    aggregates: int
    most_hit: list[tuple[str, UUID, int]]
    senders: list[tuple[str, int]]


def find_letter(views: DeadLetterViews, letter_id: int) -> DeadLetterView:
    if letter := views.find(letter_id):
        return letter
    raise Missing(f"There is no dead letter {letter_id}.")


def hit_by(component: Component, letters: Iterable[DeadLetterView]) -> Hit:
    owners, senders = Counter[Any](), Counter[str]()
    for letter in letters:
        if isinstance(owner := owner_of(component, letter), tuple):
            owners[owner] += 1
        if sender := letter.properties.get("user_id") or letter.properties.get("app_id"):
            senders[str(sender)] += 1
    most_hit = [(*owner, count) for owner, count in owners.most_common(3)]
    return Hit(len(owners), most_hit, senders.most_common(5))


def preview(component: Component, views: DeadLetterViews, ids: Sequence[int]) -> Preview:
    left = dict.fromkeys(ids, "There is no such dead letter.")
    for letter in views.these(ids):
        try:
            read_letter(component, letter)
            del left[letter.id]
        except NotReplayable as error:
            left[letter.id] = str(error)
    return Preview(len({*ids}) - len(left), left, Counter(left.values()).most_common())


def content(letter: DeadLetterView) -> dict[str, Any]:
    values = asdict(letter)
    group, body = values.pop("fingerprint"), letter.body.decode(errors="backslashreplace")
    return {**values, "group": group, "body": body}


from worker.operations.json_lines import _KINDS as _KINDS  # noqa  TEMPORARY
from worker.operations.correcting import corrected as corrected  # noqa  TEMPORARY
from worker.operations.json_lines import from_line as from_line  # noqa  TEMPORARY
from worker.operations.decoding import owner_of as owner_of  # noqa  TEMPORARY
from worker.operations.decoding import read_letter as read_letter  # noqa  TEMPORARY
from worker.operations.decoding import read_stored as read_stored  # noqa  TEMPORARY
from worker.operations.json_lines import to_line as to_line  # noqa  TEMPORARY
