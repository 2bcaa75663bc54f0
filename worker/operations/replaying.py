"""Dead letters are sent again: one, or many in batches that wait for each other."""

from collections.abc import Callable, Hashable, Mapping, Sequence
from contextlib import suppress
from itertools import chain, repeat
from time import monotonic, sleep
from typing import Any
from uuid import UUID

from persistence.engine.errors import PersistenceError
from persistence.messages.outbox import FAILED
from persistence.operations import replays
from persistence.operations.groups import Selection
from persistence.operations.letters import DeadLetterViews
from worker.component import Component
from worker.operations.letters import owner_of
from worker.operations.replay_batches import batches
from worker.operations.resending import Sending
from worker.runtime.exceptions import NotReplayable, Stopped

SIZES = 1, 2, 5, 20, 50, 200, 500  # of the batches; the last again and again
FIRST_LOOK, LAST_LOOK = 0.01, 0.25  # seconds between looks for what came of a batch
TOUCH = 20.0  # seconds after which the operation's row hears that somebody is there
# Hears of each change, and now and then; `quiet`: seconds since the last one. May raise `Stopped`.
Watch = Callable[[replays.Operation, float], None]


class Replaying:
    """One operation: these letters and no others, whatever comes in meanwhile."""

    def __init__(
        self, component: Component, ids: Sequence[int], watch: Watch, *, rate: float | None = None
    ) -> None:
        """`ids` in the order in which they are to be sent; `rate`: how many a second at most."""
        self._component = component
        self._scope = component.database, component.settings.component_name
        self._letters = DeadLetterViews(*self._scope)
        self._operations = replays.Operations(*self._scope)
        self._ids = ids
        self._watch = watch
        self._rate = rate
        self._causes: set[str] = set()  # of letters that were sent, or failed again
        self.left: dict[int, str] = {}  # letters that could not be sent, and why
        self._id = 0

    def run(self, actor: str, selection: dict[str, Any]) -> replays.Operation:
        self.begin(actor, selection)
        return self.finish()

    def begin(self, actor: str, selection: dict[str, Any]) -> int:
        """Return the number of the operation. `selection`: what was chosen, to be told later."""
        self._id = self._operations.begin(actor, selection, len(self._ids))
        return self._id

    def finish(self) -> replays.Operation:
        """Replay to the end, to the same failure, Ctrl-C or `Stopped`. What was sent stays sent."""
        try:
            state, reason = replays.DONE, None
            if cause := self._send_batches():
                newest = self._letters.newest(Selection(group=cause), 1)
                example = "".join(f": {letter.reason}" for letter in newest)
                state = replays.STOPPED
                reason = f"The same failure came again, that of group {cause}{example}"
        except (KeyboardInterrupt, Stopped):
            state, reason = replays.CANCELLED, replays.NO_MORE
        except PersistenceError as error:
            with suppress(PersistenceError):  # the first one says more; the row shows its age
                self._operations.end(self._id, replays.BROKEN_OFF, str(error), len(self.left))
            raise
        self._operations.end(self._id, state, reason, len(self.left))
        return self._operations.find(self._id)

    def _send_batches(self) -> str | None:
        """Return the fingerprint of the failure that came again, None at the end."""
        started, count = monotonic(), 0
        most = max(1, int(self._rate)) if self._rate else SIZES[-1]
        sizes = (min(size, most) for size in chain(SIZES, repeat(SIZES[-1])))
        # Each is tried once: it has had its attempts, and whoever waits shall know soon.
        made = self._component.settings.max_attempts - 1
        sending = Sending(self._component, self._id, made, left=self.left)
        for ids in batches(self._ids, self._owners, sizes):
            if self._rate:
                sleep(max(0, started + count / self._rate - monotonic()))
            count += len(ids)
            for batch in self._letters.batches(ids):
                self._causes |= {command.fingerprint for command in sending.send(batch)}
            self._operations.note(self._id, skipped=len(self.left))
            if cause := self._repeated():
                return cause
        return None

    def _owners(self, ids: Sequence[int]) -> Mapping[int, Hashable]:
        return {letter.id: owner_of(self._component, letter) for letter in self._letters.these(ids)}

    def _repeated(self) -> str | None:
        """Wait until a batch has ended; return the fingerprint of a failure that came again."""
        repeated, pause = None, FIRST_LOOK
        changed = touched = monotonic()
        while True:
            operation = self._operations.find(self._id)
            self._watch(operation, monotonic() - changed)
            if not operation.waiting:
                return repeated
            if ended := replays.settle(*self._scope, self._id):
                for failure in filter(None, (row.failure for row in ended if row.status == FAILED)):
                    repeated = failure if failure in self._causes else repeated
                    self._causes.add(failure)
                changed, pause = monotonic(), FIRST_LOOK
                continue
            sleep(pause)
            pause = min(pause * 1.5, LAST_LOOK)
            if monotonic() - touched > TOUCH:
                self._operations.note(self._id)
                touched = monotonic()


def replay_one(
    component: Component, letter_id: int, actor: str, body: bytes | None = None
) -> UUID | None:
    """Send one letter again, and wait for nothing; the operation tells later what came of it.

    An event or a reply goes back to the outbox, behind what is there. `body`: a corrected one,
    which goes as a new command; the old one has failed, and that stands. Return the command's id.
    Raises `NotReplayable` where that could not succeed; the letter stays then.
    """
    operations = replays.Operations(component.database, component.settings.component_name)
    selection = {"ids": [letter_id]} | ({"corrected": True} if body is not None else {})
    sending = Sending(component, operations.begin(actor, selection, asked=1), body=body)
    commands = sending.send([letter_id])
    why = sending.left.get(letter_id)
    operations.end(sending.operation_id, replays.DONE, why, skipped=len(sending.left))
    if why is not None:
        raise NotReplayable(why)
    return commands[0].command_id if commands else None


from worker.operations.replay_batches import LOOK_AHEAD as LOOK_AHEAD  # noqa  TEMPORARY
from worker.operations.resending import Sending as Sending  # noqa  TEMPORARY
from worker.operations.replay_batches import batches as batches  # noqa  TEMPORARY
