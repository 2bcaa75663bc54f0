"""Makes up the commands of a run, and sends each by the way that its key takes."""

import random
from collections import defaultdict
from collections.abc import Sequence
from contextlib import closing
from enum import Enum, StrEnum
from itertools import count

from tests.support.foreign import Sender, SentCommand, create, update
from tests.support.incoming import insert
from tests.support.samples import command
from tests.support.system import System

BOOK = "purse.Book"
PURSE_COUNT = 20
THING_COUNT = 4
UPDATES_PER_BOOKING = 0.2
SHARE_OF_FAILURES = 0.03
SHARE_OF_REPEATS = 0.1


class Habit(StrEnum):
    """How the handler of a booking treats its transaction."""

    PLAIN = "plain"
    COMMITS = "commits"
    ROLLS_BACK = "rolls back"
    USES_HELPER = "uses a helper"


class Way(Enum):
    """How a command arrives. Two ways have no common order, so each key keeps to one."""

    QUEUE = "the command queue"
    FOREIGN_QUEUE = "a foreign queue"
    INCOMING = "incoming rows"


_WAYS_OF_PURSES = (Way.QUEUE, Way.QUEUE, Way.FOREIGN_QUEUE, Way.INCOMING)


def way_of(sent: SentCommand) -> Way:
    if sent.type != BOOK:
        return Way.QUEUE
    return _WAYS_OF_PURSES[sent.body["purse_id"] % len(_WAYS_OF_PURSES)]


class Traffic:
    """Sends bookings for purses, among commands for things.

    Attributes:
        commands: All that were made up, in their order, and without repeats.
        repeat_count: How many were sent a second time.
    """

    def __init__(self, system: System, foreign_queue: str) -> None:
        self._system = system
        self._foreign_queue = foreign_queue
        self._numbers = count()
        self.commands = [create() for _ in range(THING_COUNT)]
        self.repeat_count = 0
        self._thing_ids = [each.body["thing_id"] for each in self.commands]
        system.sender().send(self.commands)

    def new_wave(self, booking_count: int) -> list[SentCommand]:
        wave = []
        for _ in range(booking_count):
            wave.append(self._new_booking())
            if random.random() < UPDATES_PER_BOOKING:
                wave.append(update(random.choice(self._thing_ids), str(next(self._numbers))))
        self.commands += wave
        return wave

    def send(self, wave: Sequence[SentCommand]) -> None:
        """Send a wave with repeats, of which some follow their originals closely."""
        by_way: defaultdict[Way, list[SentCommand]] = defaultdict(list)
        for sent in wave:
            so_far = by_way[way_of(sent)]
            so_far.append(sent)
            if random.random() < SHARE_OF_REPEATS:
                so_far.append(random.choice(random.choice([so_far, so_far[-3:]])))
                self.repeat_count += 1
        queues = {Way.QUEUE: self._system.queue, Way.FOREIGN_QUEUE: self._foreign_queue}
        for way, commands in random.sample(list(by_way.items()), len(by_way)):
            if way is Way.INCOMING:
                insert(self._system, commands)
            else:
                with closing(Sender(self._system.amqp_url, queues[way])) as sender:
                    sender.send_at_once(commands)

    def _new_booking(self) -> SentCommand:
        return command(
            BOOK,
            purse_id=random.randint(1, PURSE_COUNT),
            number=next(self._numbers),
            cents=random.randint(-120, 100),
            habit=random.choice([Habit.PLAIN, *Habit]),
            fails_once=random.random() < SHARE_OF_FAILURES,
        )
