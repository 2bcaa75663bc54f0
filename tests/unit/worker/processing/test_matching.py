"""Which subscription gets a foreign event."""

import pytest

from tests.sample.with_subscriptions import scanned
from worker import Subscription
from worker.amqp.bindings import fits_topic_pattern
from worker.processing.translation import Matcher, choose_version

ENTRIES = {
    "elsewhere": Subscription("other", "unknown", scanned),
    "rest": Subscription("bus", None, scanned),
    "narrow": Subscription("bus", "narrow", scanned, key="order.paid.*"),
    "wide": Subscription("bus", "wide", scanned, key="order.#"),
    "narrow 2": Subscription("bus", "narrow", scanned, key="v2.*", version=2),
    "named": Subscription("bus", "order.paid.0", scanned),
    "any version": Subscription("bus", "loose", scanned, version=None),
    "version 2": Subscription("bus", "loose", scanned, version=2),
}


@pytest.mark.parametrize(
    ("type_", "routing_key", "version", "expected"),
    [
        ("wide", "order.paid.0", 1, "wide"),
        ("unknown", "order.paid.0", 1, "named"),
        (None, "order.paid.17", 1, "narrow"),
        ("unknown", "order", 1, "wide"),
        ("unknown", "other", 1, "rest"),
        (None, "", 1, "rest"),
        ("loose", "", "v1", "any version"),
        ("loose", "", 1, "any version"),
        ("loose", "", "2", "version 2"),
        ("narrow", "loose", 3, None),
        (None, "v2.paid", 2, "narrow 2"),
        (None, "v2.paid", 1, None),
        (None, "", "v1", None),
    ],
)
def test_type_routing_key_pattern_and_no_name_are_tried_in_turn(
    type_, routing_key, version, expected
):
    entries = Matcher(ENTRIES.values(), "bus").find(type_, routing_key)
    assert choose_version(entries, {"schema-version": version}) is ENTRIES.get(expected)


@pytest.mark.parametrize(
    ("pattern", "fitting", "others"),
    [
        ("#", ["", "a", "a.b"], []),
        ("", [""], ["a", "."]),
        ("*", ["a", "a\nb"], ["", "a.b"]),
        ("a.*", ["a.b", "a."], ["a", "a.b.c", "ab.c"]),
        ("a.#.z", ["a.z", "a.z.z", "a.b.c.z"], ["a.z.b", "z"]),
        ("a*", ["a*"], ["ab"]),
        ("#." * 60 + "z", ["z"], ["a." * 120]),
    ],
)
def test_a_pattern_fits_as_on_a_topic_exchange(pattern, fitting, others):
    assert [key for key in fitting + others if fits_topic_pattern(key, pattern)] == fitting


@pytest.mark.parametrize(
    ("name", "key", "bound"),
    [("a", None, ["a"]), ("a", "a.*", ["a.*"]), ("a", "", [""]), (None, None, ["#", ""])],
)
def test_the_key_or_the_name_is_bound(name, key, bound):
    assert [each.key for each in Subscription("bus", name, scanned, key=key).bindings] == bound
