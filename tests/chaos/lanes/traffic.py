"""Makes up the commands of a run.

A *booking* changes a balance, and is rejected if that would become negative. So its order matters.
A *note* leaves the balance alone. It is what may come out of order: a follow-up, or the work on the
second aggregate of a command that may have to wait.
"""

import random
from collections.abc import Sequence
from enum import Enum, StrEnum
from typing import Any

from tests.support.foreign import SentCommand
from tests.support.samples import command

PURSES = range(1, 31)
TILLS = range(101, 125)
# Nothing makes their commands wait: no failure, no shared row, and no follow-up. So a transfer
# between two of them keeps its place in the order of both.
PAIRED_TILLS = range(201, 217)
TOTALS = range(5)

PAY = "purse.Pay"
BOOK = "till.Book"
BOOK_BY_TEXT = "till.BookByText"
BOOK_AND_NOTE = "till.BookAndNote"
TRANSFER = "till.Transfer"
FOLLOW_UP_TYPES = ("till.Note", "purse.Remind")

SHARE_OF_FOLLOW_UPS = 0.08
SHARE_OF_REPEATS = 0.1
SHARE_OF_TOTALS = 0.2


class Kind(Enum):
    """Who handles a command."""

    AGGREGATE = "an aggregate"
    SERVICE = "an application service"


class Trouble(StrEnum):
    NONE = "none"
    FAILS_ONCE = "fail once"
    FAILS_ALWAYS = "always fail"
    IS_REFUSED = "the database refuses"


_TROUBLE_WEIGHTS = (95, 4, 0.5, 0.5)


def kind_of(key: int) -> Kind:
    return Kind.SERVICE if key in PURSES else Kind.AGGREGATE


def new_command(number: int) -> SentCommand:
    keys = random.choice([PURSES, PURSES, TILLS, TILLS, PAIRED_TILLS])
    key, other = random.sample(keys, 2)
    fields: dict[str, Any] = {"key": key, "number": number, "cents": random.randint(-120, 100)}
    if random.random() < SHARE_OF_FOLLOW_UPS:
        fields["follow_up_key"] = random.choice([each for each in (*PURSES, *TILLS) if each != key])
    if keys is PAIRED_TILLS:
        type_ = random.choice([BOOK, TRANSFER] * 3 + [BOOK_BY_TEXT])
    else:
        till_type = random.choice([BOOK, BOOK, BOOK_AND_NOTE] * 2 + [BOOK_BY_TEXT])
        type_ = PAY if keys is PURSES else till_type
        (fields["trouble"],) = random.choices(list(Trouble), _TROUBLE_WEIGHTS)
        if random.random() < SHARE_OF_TOTALS:
            fields["total_id"] = random.choice(TOTALS)
    if type_ in (TRANSFER, BOOK_AND_NOTE):
        fields["other"] = other
    if type_ == TRANSFER:
        fields["cents"] = -abs(fields["cents"])
    if is_doomed(fields):  # It must not be rejected first.
        fields["cents"] = abs(fields["cents"])
    return command(type_, **fields)


def is_doomed(body: dict[str, Any]) -> bool:
    return body.get("trouble") in (Trouble.FAILS_ALWAYS, Trouble.IS_REFUSED)


def with_repeats(commands: Sequence[SentCommand]) -> list[SentCommand]:
    """Add repeats, of which some follow their originals closely."""
    messages = []
    for sent in commands:
        messages.append(sent)
        if random.random() < SHARE_OF_REPEATS:
            messages.append(random.choice(random.choice([messages, messages[-3:]])))
    return messages
