"""Situations in which a mutant of the worker does harm. The mutant `none` is the worker itself."""

from uuid import uuid4

from tests.support.checker import Report, check
from tests.support.foreign import SentCommand, Subscriber, create, update
from tests.support.system import System
from tests.support.traffic import start_consumers
from tests.support.two_consumers import let_two_take_one_retry
from tests.support.waiting import hold, wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE

MODULE = "tests.chaos.mutants"


def commands(count: int, things: int = 5) -> list[SentCommand]:
    ids = [str(uuid4()) for _ in range(things)]
    return [*map(create, ids), *(update(ids[i % things], f"{i}") for i in range(count))]


def a_consumer_that_dies(system: System, mutant: str) -> Report:
    """Commands are sent once; the consumer may die, and an honest one goes on."""
    subscriber, sent = system.subscriber(), commands(100)
    system.sender().send(sent)
    system.start("relay")
    first = system.start("consume", module=MODULE, MUTANT=mutant, BATCH_SIZE="10")
    if mutant == "none":
        wait_for(lambda: system.count("inbox") > 20, "some batches")
        first.signal(9)
    assert first.wait() != 0
    system.start("consume")
    return settle_and_check(system, sent, subscriber)


def commands_sent_twice(system: System, mutant: str) -> Report:
    subscriber, sent = system.subscriber(), commands(100)
    system.sender().send(sent * 2)
    system.start("relay")
    system.start("consume", module=MODULE, MUTANT=mutant)
    return settle_and_check(system, sent, subscriber)


def two_relays(system: System, mutant: str) -> Report:
    subscriber, sent = system.subscriber(), commands(200)
    for _ in range(2):
        relay = system.start("relay", module=MODULE, MUTANT=mutant)
        if mutant != "none":
            relay.wait_for_log('"relaying"')
    system.start("consume").wait_for_log('"consuming"')
    wait_for(lambda: system.count("processes", "role = 'relay'") == 2, "both relays")
    system.sender().send(sent)
    return settle_and_check(system, sent, subscriber, repeats=False)


def two_consumers(system: System, mutant: str) -> Report:
    """Commands come while both are there: a queue that was full would go to the first."""
    subscriber, sent = system.subscriber(), commands(2000)
    system.start("relay")
    consumers = start_consumers(system, module=MODULE, MUTANT=mutant)
    for consumer in consumers if mutant != "none" else ():
        consumer.wait_for_log('"consuming"')
    system.sender().send(sent)
    return settle_and_check(system, sent, subscriber)


def a_queue_that_is_full_now_and_then(system: System, mutant: str) -> Report:
    """The subscriber's queue refuses what it has no room for: the broker nacks."""
    subscriber, sent = system.small_subscriber(5), commands(150, things=2)
    system.sender().send(sent)
    system.start("consume")
    wait_for(lambda: system.count("outbox") == len(sent), "a full outbox")
    relay = system.start("relay", module=MODULE, MUTANT=mutant)
    relay.wait_for_log("the broker refuses messages")
    return settle_and_check(system, sent, subscriber)


def a_retry_that_two_consumers_have(system: System, mutant: str) -> Report:
    subscriber = system.subscriber()
    command = let_two_take_one_retry(system, system.folder, MODULE, MUTANT=mutant)
    return settle_and_check(system, [command], subscriber)


def a_consumer_that_dies_with_a_retry(system: System, mutant: str) -> Report:
    subscriber, command = system.subscriber(), create()
    settings = {"MUTANT": mutant, "RETRY_DELAYS": "0.1", "HOLD": f"{system.folder}"}
    first = system.start("consume", module=MODULE, **settings)
    system.start("relay")
    system.sender().send([command])
    if mutant == "none":
        wait_for((system.folder / "held").exists, "the second attempt")
    else:
        wait_for(lambda: system.count("inbox"), "the first attempt")
        wait_for(lambda: system.count("retries") == 0, "nobody who waits")
    first.signal(9)
    assert first.wait() != 0
    system.start("consume")
    return settle_and_check(system, [command], subscriber)


def a_handler_that_hangs(system: System, mutant: str) -> Report:
    """A supervisor starts again what has ended; it does not see that one hangs."""
    subscriber, sent = system.subscriber(), commands(100)
    system.sender().send(sent)
    system.start("relay")
    settings = {"MUTANT": mutant, "HANG_AT": "30", "PATIENCE": "2", "BATCH_SIZE": "10"}
    first = system.start("consume", module=MODULE, **settings)
    wait_for(lambda: system.count("inbox") > 20, "some batches")
    if mutant != "none":
        hold(6)
        assert first.code is None, "it has not hung"
        return check(system, sent, subscriber.all())
    assert first.wait() == HUNG_EXIT_CODE, first.log()
    system.start("consume")
    return settle_and_check(system, sent, subscriber)


def a_database_that_only_reads_for_a_while(system: System, mutant: str) -> Report:
    """What is given back counts towards its limit, so it is given back once an outage."""
    subscriber, sent = system.subscriber(), commands(5)
    system.start("relay")
    consumer = system.start("consume", module=MODULE, MUTANT=mutant, GIVE_BACK_AFTER="0.1")
    consumer.wait_for_log('"consuming"')
    with system.only_reading():
        system.sender().send(sent)
        consumer.wait_for_log("gave back what was delivered")
        if mutant != "none":
            wait_for(lambda: system.waiting(f"{system.queue}.dead"), "a limit to be reached", 90)
        assert system.count("inbox") == 0, "it could write"
    return settle_and_check(system, sent, subscriber)


def settle_and_check(
    system: System, sent: list[SentCommand], subscriber: Subscriber, *, repeats: bool = True
) -> Report:
    last = create()  # one consumer takes the queue in its order: what came before is settled then
    system.sender().send([last])
    heard = subscriber.heard
    wait_for(lambda: any(e.body["command_id"] == last.command_id for e in heard), "the last", 120)
    if system.queue_exists(backstop := f"{system.queue}.dead"):
        wait_for(lambda: system.waiting(backstop) == 0, "the dead letters to be written")
    wait_for(lambda: system.count("retries") == 0, "what was set aside to be applied")
    system.stop("consume")
    wait_for(lambda: system.count("outbox") == 0, "an empty outbox", 120)
    return check(system, [*sent, last], subscriber.all(), repeats=repeats)
