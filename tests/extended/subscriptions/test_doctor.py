"""How the doctor judges bindings and the versions of subscribed events."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from persistence.config.masking import mask_secrets
from persistence.engine.database import Database
from persistence.processes.reports import (
    EventArrivals,
    ProcessStatus,
    SubscriptionReport,
    UnmatchedArrival,
    list_processes,
    store_status_report,
)
from tests.sample.with_subscriptions import scanned
from tests.support.component import settings
from tests.support.doctor import with_code
from tests.support.processes import SIGN
from worker import Subscription
from worker.amqp.bindings import Binding
from worker.amqp.declarations import ForeignSources, subscription_queue_declaration
from worker.amqp.topology import DeclarationStatus
from worker.operations.doctor.subscription_status import (
    ForeignExchangeStatus,
    SubscriptionStatus,
    binding_routes,
)
from worker.operations.doctor.subscriptions import (
    check_subscriptions,
    warn_of_other_versions,
    warn_of_unmatched_exchanges,
)

NOW = 1_800_000_000.0
BINDING = Binding("carrier", "Scanned")
QUEUE = DeclarationStatus(subscription_queue_declaration("shop"), True, consumers=1)


@pytest.mark.parametrize(
    ("exchange_type", "binding_key", "expected"),
    [
        ("fanout", "", True),
        ("direct", "parcel.Scanned", True),
        ("direct", "#", False),
        ("topic", "#", True),
        ("topic", "parcel.*", True),
        ("topic", "parcel.Scanned.#", True),
        ("topic", "*", False),
        ("topic", "parcel.Scan.#", False),
    ],
)
def test_a_binding_of_an_administrator_may_have_another_key(exchange_type, binding_key, expected):
    assert binding_routes(exchange_type, binding_key, "parcel.Scanned") is expected


@pytest.mark.parametrize(
    ("binding_key", "wanted", "expected"),
    [
        ("a.#", "a.*", True),
        ("#", "a.#", True),
        ("#", "", True),
        ("a.*", "a.#", False),
        ("a.b", "a.*", False),
        ("*.#", "#", False),
    ],
)
def test_a_binding_must_pass_all_that_a_pattern_wants(binding_key, wanted, expected):
    assert binding_routes("topic", binding_key, wanted) is expected


@pytest.mark.parametrize(
    ("subscribed", "read_at", "ignored_at", "warnings"),
    [
        pytest.param("'Scanned'", None, NOW, 1, id="all are ignored"),
        pytest.param("'Scanned'", NOW - 90_000, NOW, 1, id="none is read any more"),
        pytest.param("'Scanned'", NOW - 9_000, NOW, 0, id="ours are rare"),
        pytest.param("'Scanned'", None, NOW - 90_000, 0, id="long ago"),
        pytest.param("'Lost'", None, NOW, 0, id="another release"),
    ],
)
def test_only_ignored_events_cause_a_warning(subscribed, read_at, ignored_at, warnings):
    arrivals = [EventArrivals(*BINDING, [1], read_at), EventArrivals("other", "Scanned", [1], NOW)]
    unmatched = [UnmatchedArrival("carrier", subscribed, ignored_at)]
    subscriptions = [Subscription(*BINDING, scanned)]
    findings = warn_of_unmatched_exchanges(arrivals, unmatched, subscriptions, NOW)
    assert [finding.code for finding in findings] == ["only-ignored-events"] * warnings


def test_the_advice_on_ignored_events_is_not_taken_for_a_secret():
    unmatched = [UnmatchedArrival("carrier", "'Scanned'", NOW)]
    (finding,) = warn_of_unmatched_exchanges([], unmatched, [Subscription(*BINDING, scanned)], NOW)
    assert mask_secrets(finding.remedy) == finding.remedy


@pytest.mark.parametrize(
    ("versions", "subscribed_at", "other_at", "warnings"),
    [
        pytest.param([1], None, None, 0, id="no events"),
        pytest.param([1], None, NOW, 1, id="only others"),
        pytest.param([1], NOW - 600, NOW, 1, id="the publisher has switched"),
        pytest.param([1], NOW - 2, NOW, 0, id="both versions"),
        pytest.param([1], None, NOW - 90_000, 0, id="long ago"),
        pytest.param([2], None, NOW, 0, id="another release"),
    ],
)
def test_only_other_versions_cause_a_warning(versions, subscribed_at, other_at, warnings):
    arrivals = [EventArrivals(*BINDING, versions, subscribed_at, other_at)]
    subscriptions = [Subscription(*BINDING, scanned)]
    findings = warn_of_other_versions(arrivals, subscriptions, NOW)
    assert [finding.code for finding in findings] == ["only-other-versions"] * warnings


@pytest.mark.parametrize(
    ("seen", "refused", "state", "code", "words"),
    [
        ({"exists": True}, [BINDING], "wrong", "binding-refused", "is forbidden"),
        ({"exists": None}, [BINDING], "wrong", "binding-refused", "is missing or forbidden"),
        (
            {"exists": True, "unbound_keys": []},
            [BINDING],
            "warning",
            "binding-refused",
            "Its bindings exist",
        ),
        (
            {"exists": True, "is_permitted": True},
            [BINDING],
            "warning",
            "binding-refused",
            "latest attempt",
        ),
        ({"exists": None, "is_permitted": False}, [], "ok", "bindings-exist", "carrier"),
        ({"exists": True}, None, "warning", "bindings-unchecked", "carrier"),
    ],
)
def test_the_report_of_the_consumer_completes_the_view_of_another_user(
    seen, refused, state, code, words
):
    report = SubscriptionReport(refused, [EventArrivals(*BINDING, [1])])
    now = datetime.now(UTC)
    reported = vars(SIGN) | {"subscriptions": report, "is_active": True}
    consumer = ProcessStatus(**reported, began_at=now, seen_at=now, hung_command=None, silent=1)
    status = SubscriptionStatus(QUEUE, [BINDING], [ForeignExchangeStatus("carrier", **seen)])

    _, finding = check_subscriptions(status, [consumer], settings(), ForeignSources([BINDING]))

    assert (finding.state, finding.code) == (state, code)
    assert words in finding.sentence


def test_the_report_is_read_as_it_was_stored(migrated_sqlite_url):
    report = SubscriptionReport(
        [BINDING],
        [EventArrivals(*BINDING, [1, 2], NOW)],
        [UnmatchedArrival("carrier", "None", NOW)],
    )
    with Database(migrated_sqlite_url) as database:
        store_status_report(database, "shop", replace(SIGN, subscriptions=report))
        (process,) = list_processes(database, "shop")
    assert process.subscriptions == report


def test_a_foreign_exchange_name_cannot_put_code_into_a_remedy():
    status = SubscriptionStatus(QUEUE, [], [], stale_exchanges=["a`b`c"])
    findings = check_subscriptions(status, [], settings(), ForeignSources())
    (finding,) = with_code(findings, "stale-binding", "a`b`c")
    assert r"'a\x60b\x60c'" in finding.remedy
