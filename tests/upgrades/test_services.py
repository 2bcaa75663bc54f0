"""An application service, its foreign queue and its publications, across a change of release."""

import base64
import json
from contextlib import closing
from itertools import accumulate

import pytest

from tests.support.foreign import SentCommand
from tests.support.system import ROOT, System
from tests.support.waiting import wait_for
from tests.upgrades.bank import FAILING_CENTS, PUBLICATIONS, UNTRANSLATABLE_CENTS, Bank
from tests.upgrades.release import PREVIOUS, SERVICE, assert_shows_the_same, with_scene
from tests.upgrades.shop import Shop, write_project

TIMEOUT_SECONDS = 60
# What is shown of a waiting command under these keys changes when it falls due.
BY_CLOCK = {
    "wait_state",
    "overdue",
    "is_abandoned",
    "is_planned",
    "explanation",
    "state",
    "summary",
}


@pytest.fixture
def system(kind, amqp_url, tmp_path, request):
    url = request.getfixturevalue(f"{kind}_database")
    with closing(System(amqp_url, url, tmp_path, INBOX_RETENTION_DAYS="36500")) as system:
        system.module = "shop"
        yield system


def wait_for_rows(system, count, table, condition="true"):
    description = f"{count} rows in {table} where {condition}"
    wait_for(lambda: system.count(table, condition) == count, description, TIMEOUT_SECONDS)


def wait_until_sent(system):
    for table in (PUBLICATIONS, "outbox"):
        wait_for_rows(system, 0, table)


def without_clock(rows):
    """Return recorded rows, of which those with a due time have only the keys that stay."""
    return [
        {key: row[key] for key in row.keys() - BY_CLOCK} if row.get("due_at") else row
        for row in rows
    ]


def amounts_in(publications):
    """Return the amounts in the bodies, with the keys of `Bank.take_publications`."""

    def amount(message):
        body = base64.b64decode(message["body"])
        return int(body[2:]) if body.startswith(b"\x00\xff") else json.loads(body)["cents"]

    return {key: [*map(amount, messages)] for key, messages in publications.items()}


def on_both_exchanges(amounts_by_wallet):
    return {
        f"{exchange} wallet.{wallet}": amounts
        for wallet, amounts in amounts_by_wallet.items()
        for exchange in ("ledger", "archive")
    }


def assert_each_took_effect_once(system, bank, expected):
    assert bank.bookings() == expected
    balances = dict(system.query("SELECT CAST(id AS text), cents FROM wallets WHERE cents > 0"))
    assert balances == {wallet: sum(amounts) for wallet, amounts in expected.items()}
    assert system.count("retries") == system.count("dead_letters") == 0
    assert system.waiting() == system.waiting(bank.queue) == 0


def balances_heard(subscriber, wallet):
    events = subscriber.of_type("wallet.Booked")
    return [event.body["balance"] for event in events if event.body["wallet_id"] == int(wallet)]


@pytest.mark.parametrize("release", with_scene(SERVICE), ids=lambda release: release.commit)
@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_the_recorded_work_of_a_service_is_shown_and_finished_once(release, kind, system, tmp_path):
    stem = f"{kind}{SERVICE}"
    with release.locked(stem), closing(Bank(system, release.known(stem)["bank"])) as bank:
        release.declare(system, "4")
        known = release.left_behind(stem, system)
        write_project(tmp_path, known["files"])
        shop, subscriber = Shop(system, tmp_path, ROOT, BANK=bank.name), system.subscriber()
        shop.call("migrate")
        shop.call("verify")
        assert bank.bookings() == known["booked"]
        for words, shown in {**known["shown"], "waiting list": known["waiting"]}.items():
            assert_shows_the_same(
                json.loads(shop.call(*words.split(), "--json")), without_clock(shown)
            )
        for subject, entries in known["histories"].items():
            history = json.loads(shop.call("history", *subject.split(), "--json"))
            assert_shows_the_same(history["entries"], without_clock(entries))

        # The recording has what the release's own relay made of the same rows.
        bank.bind("ledger", "archive")
        relay = shop.start("relay")
        wait_until_sent(system)
        unsent = bank.take_publications()
        assert amounts_in(unsent) == {"ledger wallet.1": [8, 16], "archive wallet.1": [4, 8, 16]}
        assert unsent == known["unsent"]
        shop.call("dead", "replay", "--kind", "unsendable", "--yes")
        wait_until_sent(system)
        replayed = bank.take_publications()
        assert amounts_in(replayed) == {"ledger wallet.1": [4], "archive wallet.1": [1, 2]}
        assert replayed == known["replayed"]

        # Repeats of an applied command, and of an applied, a waiting and an unread transfer.
        shop.send(SentCommand(**known["settled"]))
        for wallet_id, cents in ((1, 8), (2, 39), (1, 32)):
            bank.transfer(wallet_id, cents)
        bank.book(4, 70)
        bank.transfer(1, 100)
        expected = known["expected"]
        expected["4"].append(70)
        expected["1"].insert(-1, 100)
        count = sum(map(len, expected.values()))
        shop.call("waiting", "now", "--all", "--include-planned", "--yes")
        consumer = shop.start("consume")
        wait_for_rows(system, 2, "bookings", "cents IN (70, 100)")
        wait_for_rows(system, count - 1, "bookings")
        shop.call("dead", "replay", "--all", "--yes")
        wait_for_rows(system, count, "bookings")
        wait_until_sent(system)
        for process in (consumer, relay):
            assert process.stop() == 0, process.log()

        assert_each_took_effect_once(system, bank, expected)
        assert system.count("inbox", "status = 'rejected'") == 1
        new = {id_: all_[len(known["booked"].get(id_, ())) :] for id_, all_ in expected.items()}
        assert amounts_in(bank.take_publications()) == on_both_exchanges(new)
        subscriber.all()
        for wallet, amounts in expected.items():
            sent_count = 2 if wallet == "1" else 0  # before the recording
            assert balances_heard(subscriber, wallet) == [*accumulate(amounts)][sent_count:]


class Handover:
    """Gives each release the work that the other has left, and keeps what must come of it."""

    def __init__(self, system, bank):
        self._system, self._bank = system, bank
        self.expected = {"1": [], "2": [], "3": []}
        self._amounts = iter(range(1000, 2000))

    def work(self):
        """Wait until a command and a transfer are applied."""
        for wallet, send in (("1", self._bank.book), ("1", self._bank.transfer)):
            cents = next(self._amounts)
            send(int(wallet), cents)
            self.expected[wallet].append(cents)
            wait_for_rows(self._system, 1, "bookings", f"cents = {cents}")

    def replace(self, leaving, processes, coming, wallet_id):
        """Start `coming` beside the processes of `leaving`, stop those, and return the new ones."""
        system, bank = self._system, self._bank
        behind = next(self._amounts)
        bank.book(wallet_id, FAILING_CENTS)
        wait_for_rows(system, 1, "retries")
        bank.transfer(wallet_id, behind)
        bank.transfer(wallet_id, UNTRANSLATABLE_CENTS)
        wait_for_rows(system, 2, "retries")
        wait_for_rows(system, 1, "dead_letters")
        self.expected[str(wallet_id)] += [FAILING_CENTS, behind, UNTRANSLATABLE_CENTS]

        consumer = coming.start("consume")
        wait_for_rows(system, 1, "processes", f"pid = {consumer.pid}")
        self.work()
        assert processes["consume"].stop() == 0
        self._repeat_last_transfer()
        self.work()
        coming.call("waiting", "now", "--all", "--yes")
        wait_for_rows(system, 0, "retries")
        coming.call("dead", "replay", "--all", "--yes")
        wait_for_rows(system, 3, "bookings", f"wallet_id = {wallet_id}")
        # The leaving relay sends what the coming consumer has stored.
        wait_until_sent(system)
        assert processes["relay"].stop() == 0

        # The coming release sends what the leaving one has stored, or has set aside.
        assert consumer.stop() == 0
        consumer = leaving.start("consume")
        self.work()
        assert consumer.stop() == 0
        leaving.call("set-aside", f"{bank.name}.archive", "--yes")
        assert (system.count(PUBLICATIONS), system.count("dead_letters")) == (2, 2)
        coming.call("dead", "replay", "--all", "--yes")
        processes = start_with_bugs(coming)
        wait_until_sent(system)
        return processes

    def _repeat_last_transfer(self):
        self._bank.transfer(1, self.expected["1"][-1])


def start_with_bugs(shop):
    consumer = shop.start("consume", HAS_BUGS="yes", RETRY_DELAYS="3600")
    return {"consume": consumer, "relay": shop.start("relay")}


@pytest.mark.parametrize("kind", ["postgresql"])
def test_the_previous_release_runs_a_service_beside_this_one_and_after_a_rollback(
    system, old, tmp_path
):
    write_project(tmp_path, PREVIOUS.known(f"postgresql{SERVICE}")["files"])
    with closing(Bank(system)) as bank:
        earlier, current = (Shop(system, tmp_path, root, BANK=bank.name) for root in (old, ROOT))
        for command in ("migrate", "declare"):
            earlier.call(command)
        bank.make_tables()
        bank.bind("ledger", "archive")
        subscriber, handover = system.subscriber(), Handover(system, bank)
        processes = start_with_bugs(earlier)
        handover.work()

        current.call("migrate")
        processes = handover.replace(earlier, processes, current, wallet_id=2)
        processes = handover.replace(current, processes, earlier, wallet_id=3)
        handover.work()
        wait_until_sent(system)
        for process in processes.values():
            assert process.stop() == 0, process.log()

        expected = handover.expected
        assert_each_took_effect_once(system, bank, expected)
        assert amounts_in(bank.take_publications()) == on_both_exchanges(expected)
        subscriber.all()
        for wallet, amounts in expected.items():
            assert balances_heard(subscriber, wallet) == [*accumulate(amounts)]
