"""Of two commands that expect the same version of an aggregate, one is rejected."""

from collections import defaultdict
from itertools import chain, zip_longest

from tests.support.foreign import SentCommand, create, update
from tests.support.system import System
from tests.support.waiting import wait_for

PAIRS = 30


def change(thing_id: str, value: str, reply_to: str) -> SentCommand:
    return update(thing_id, value, headers={"expected-version": 1}, reply_to=reply_to)


def test_one_of_each_pair_is_applied_through_retries_and_repeats(system: System) -> None:
    system.start("consume", module="tests.support.misbehaving", RETRY_DELAYS="0")
    system.start("relay")
    things = [create() for _ in range(PAIRS)]
    system.sender().send(things)
    ids = [thing.body["thing_id"] for thing in things]
    people = [system.replies(), system.replies()]
    senders = [system.sender(), system.sender()]
    changes = [
        # Each third change of the one and each fifth of the other is applied by a second attempt.
        [
            change(thing_id, "bug until 2" if number % often == 0 else "x", person.queue)
            for number, thing_id in enumerate(ids)
        ]
        for person, often in zip(people, (3, 5), strict=True)
    ]
    changes[1].reverse()  # so that each is the first one half of the time
    for mine, theirs in zip_longest(*changes):
        senders[0].send([mine])
        senders[1].send([theirs])
    for sender, sent in zip(senders, changes, strict=True):
        sender.send(sent)  # again: nobody knows what has arrived

    def answered() -> bool:
        answers = (answer.body["command_id"] for p in people for answer in list(p.heard))
        return len(set(answers)) == 2 * PAIRS

    wait_for(answered, "an answer to each change", 60)
    outcomes = defaultdict(set)
    things_of = {one.command_id: one.body["thing_id"] for one in chain(*changes)}
    for answer in chain(*(person.all() for person in people)):
        assert answer.headers["new-version"] == 2
        told = answer.body.get("code", answer.type)
        outcomes[things_of[answer.body["command_id"]]].add((told, answer.body["command_id"]))
    assert len(outcomes) == PAIRS
    for told in outcomes.values():
        assert sorted(kind for kind, _ in told) == ["thing.Updated", "version-conflict"]
    assert system.count("sample_things", "version = 2") == PAIRS
