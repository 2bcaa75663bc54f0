"""Kills `shop` and `shipping` in a random order, proves that the kills met events, and checks."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import product
from random import Random

from tests.chaos.subscriptions.checker import Harm, Records, check
from tests.chaos.subscriptions.examples import RunningExample, running_examples
from tests.chaos.subscriptions.scene import Kill, Moment, Scene

DEFAULT_MOMENTS = (Moment.RANDOM, Moment.RANDOM, Moment.BEFORE_DELETION)


@dataclass(frozen=True)
class Outcome:
    """The kills of a run, and its result.

    Attributes:
        orders: The number of orders.
        kills: The kills, in their order.
        repeated_events: For each subscribed type, how often an event was published again.
        harm: For each harm that was found, the orders, components or rows.
    """

    orders: int
    kills: list[Kill]
    repeated_events: dict[str, int]
    harm: dict[Harm, list[object]]


def run(
    amqp_url: str,
    say: Callable[[str], None],
    moments: Sequence[Moment] = DEFAULT_MOMENTS,
    mutant: str | None = None,
) -> Outcome:
    """Install both examples, and place orders until all kills have happened.

    Args:
        amqp_url: A broker that serves nobody else.
        say: Receives a line of progress for each step.
        moments: Each example is killed once at each of these.
        mutant: The name of one of `tests.chaos.subscriptions.mutants`, to run as both consumers.

    Raises:
        AssertionError: The kills have met no events, a process has ended by itself, or the
            components have not settled.
    """
    random = Random()
    say("installing shop and shipping")
    with running_examples(amqp_url, mutant) as examples:
        shop, shipping = examples
        scene = Scene(shop, shipping, random)
        scene.wait_until_subscribed()
        planned_kills = list(product(examples, moments))
        random.shuffle(planned_kills)
        kills: list[Kill] = []
        for victim, moment in planned_kills:
            say(f"kill {victim.example.name} {moment.value} ({len(scene.order_ids)} orders so far)")
            kills.append(scene.kill(victim, _roles_to_kill(victim, kills), moment))
        say("settling")
        scene.settle()
        records = _read_records(shop, shipping)
        repeats = {each.example.event_for_other: _count_repeated_events(each) for each in examples}
        lost = {each.example.name: scene.count_events_in_flight(each) for each in examples}

    for each in examples:
        name = each.example.name
        returned = sum(kill.events_returned for kill in kills if kill.victim == name)
        # An event that was acknowledged too early does not return. The checker reports its loss.
        assert returned > 0 or lost[name], f"No kill of {name} has met an event: {kills}"
    for event_type, count in repeats.items():
        assert count, f"No {event_type} was published twice."
    return Outcome(len(scene.order_ids), kills, repeats, check(scene.order_ids, records))


def _roles_to_kill(victim: RunningExample, earlier_kills: Sequence[Kill]) -> Sequence[str]:
    """Choose all roles, but the task process only once: its leases last for a minute."""
    if any(kill.victim == victim.example.name for kill in earlier_kills):
        return [role for role in victim.example.roles if role != "tasks"]
    return victim.example.roles


def _count_repeated_events(publisher: RunningExample) -> int:
    event_ids = publisher.ids_of_events_for_other()
    return len(event_ids) - len(set(event_ids))


def _read_records(shop: RunningExample, shipping: RunningExample) -> Records:
    examples = shop, shipping
    orders = shop.system.query("SELECT id, state, version FROM orders")
    letters_query = "SELECT type, reason FROM dead_letters"
    return Records(
        messages=[*shop.subscriber.all(), *shipping.subscriber.all()],
        order_rows={order_id: (state, version) for order_id, state, version in orders},
        ended_commands={each.example.name: _count_ended_commands(each) for each in examples},
        places_with_work=[place for each in examples for place in each.find_places_with_work()],
        dead_letters=[letter for each in examples for letter in each.system.query(letters_query)],
    )


def _count_ended_commands(example: RunningExample) -> int:
    return example.system.count("inbox", "status <> 'retrying'")
