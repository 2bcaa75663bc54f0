"""What a scenario sees of publications: when they are stored, in which order, and with what."""

from dataclasses import replace
from decimal import Decimal
from uuid import UUID, uuid4

import pytest

from domain import Change, DomainError, Publication, handles
from domain.follow_ups import follow_ups_from_result
from persistence.outbox.publications import read_all_publications
from tests.sample import with_private_events, with_publications, with_services
from tests.sample.purses import Book, Purse
from tests.sample.with_private_events import Counter, Coupon, Issue
from tests.sample.with_publications import PREFIX, Gauge, Gauges, Publish, Set
from tests.support.component import settings
from worker import RawMessage, Service, Subscription, compose
from worker.processing.publications import UnlistedExchange
from worker.runtime.exceptions import SettingsError
from worker.testing import MemoryRepository, World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

BUS = f"{PREFIX}-bus"


def note(text):
    return Publication(exchange="bank", body=[text])


@pytest.fixture
def world_of(monkeypatch):
    def create(sample, backend=None, **lists):
        monkeypatch.setenv("AGGREGATES", sample.__name__)
        for name, entries in lists.items():
            monkeypatch.setattr(sample, name, entries, raising=False)
        if backend:
            sample.make_table(backend.database.engine)
        return World(Facade(None, backend or MemoryBackend()))

    return create


def test_only_an_applied_command_publishes_and_only_once(world_of, backend):
    world = world_of(with_publications, backend)
    applied = Set(gauge_id=1, value=5)
    for command in (applied, applied, Set(gauge_id=1, value=-1)):
        world.handle(command)
    body = {"gauge": 1, "value": 5}
    expected = Publication(exchange=BUS, routing_key="set", headers={"kind": "gauge"}, body=body)
    assert world.publications == [expected]
    assert [event.type for event in world.published] == ["gauge.Changed", "CommandRejected"]

    (stored,) = world.publications
    assert UUID(stored.message_id)
    assert stored.correlation_id == str(applied.command_id)
    assert stored.content_type == "application/json"
    assert stored == replace(expected, correlation_id=stored.correlation_id)
    assert stored != replace(expected, correlation_id="another")
    assert stored != replace(expected, type="another")


def test_a_body_comes_back_in_the_form_in_which_it_was_given(world_of):
    world = world_of(with_publications)
    arguments = [
        {"exchange": BUS, "body": b"{}".hex(), "content_type": "application/json"},
        {"exchange": BUS, "body": {}, "content_type": "text/x-own"},
        {"exchange": "", "body": ""},
    ]
    world.handle(Publish(gauge_id=1, arguments=arguments))
    assert [(each.body, each.content_type) for each in world.publications] == [
        (b"{}", "application/json"),
        ({}, "text/x-own"),
        (b"", None),
    ]


def test_an_answer_for_our_own_queue_is_not_among_those_that_are_sent(world_of):
    world = world_of(with_publications)
    queues = ("component.commands", "caller")
    arguments = [{"exchange": "", "routing_key": queue, "body": {}} for queue in queues]
    world.handle(Publish(gauge_id=1, arguments=arguments))
    assert [each.routing_key for each in world.publications] == ["caller"]


def test_an_unlisted_exchange_fails_the_attempt_and_leaves_nothing(world_of):
    world = world_of(with_publications)
    arguments = [{"exchange": BUS, "body": {}}, {"exchange": "other", "body": {}}]
    with pytest.raises(UnlistedExchange, match=r"'other'\. Add that to PUBLICATION_EXCHANGES"):
        world.handle(Publish(gauge_id=1, arguments=arguments))
    world.handle(Set(gauge_id=1, value=1))
    assert [each.routing_key for each in world.publications] == ["set"]


def test_a_header_that_was_spoilt_later_fails_only_its_command(world_of):
    def spoil(event: Gauge.Changed) -> Publication:
        publication = Publication(exchange=BUS, body={})
        publication.headers["amount"] = Decimal(1)
        return publication

    with pytest.raises(ValueError, match="Decimal"):
        world_of(with_publications, REACTIONS=(spoil,)).handle(Set(gauge_id=1, value=1))


def test_a_publication_that_leaves_out_mandatory_equals_one_with_its_default(world_of):
    world = world_of(with_publications)
    defaults = [
        ({"exchange": BUS, "body": {}}, True),
        ({"exchange": BUS, "body": {}, "headers": {"x-delay": 5}}, False),
        ({"exchange": "", "body": {}, "routing_key": "caller"}, False),
    ]
    world.handle(Publish(gauge_id=1, arguments=[arguments for arguments, _ in defaults]))
    for stored, (arguments, default) in zip(world.publications, defaults, strict=True):
        assert stored.mandatory is default
        assert stored == Publication(**arguments)
        assert stored == Publication(**arguments, mandatory=default)
        assert stored != Publication(**arguments, mandatory=not default)


def first(event: Counter.Counted | Coupon.Issued) -> list[Publication]:
    return [note(f"first {type(event).__name__} {number}") for number in (1, 2)]


def second(event: Counter.Counted | Coupon.Issued) -> Publication:
    return note(f"second {type(event).__name__}")


@pytest.fixture
def issue(world_of, monkeypatch):
    """Issue a coupon, which also changes a private counter, and return what is stored."""
    methods = with_private_events.CounterHandler._methods
    plain = methods[Issue]

    def publishing(handler, command):
        counted, issued = plain(handler, command)
        return [counted.then(note("count")), issued.then(note("issue"))]

    monkeypatch.setitem(methods, Issue, publishing)

    def run(command_id, *reactions):
        lists = {"REACTIONS": reactions, "PUBLICATION_EXCHANGES": ("bank",)}
        world = world_of(with_private_events, **lists)
        world.handle(Issue(command_id=command_id, counter_id=1, coupon_id=70))
        return read_all_publications(world.database)

    return run


def test_the_handlers_come_first_and_then_event_by_event_each_for_its_aggregate(issue):
    stored = issue(uuid4(), first, second)
    assert [(each.body, each.aggregate_type, each.aggregate_id) for each in stored] == [
        (b'["count"]', "counter", "1"),
        (b'["issue"]', "coupon", "70"),
        (b'["first Counted 1"]', "counter", "1"),
        (b'["first Counted 2"]', "counter", "1"),
        (b'["second Counted"]', "counter", "1"),
        (b'["first Issued 1"]', "coupon", "70"),
        (b'["first Issued 2"]', "coupon", "70"),
        (b'["second Issued"]', "coupon", "70"),
    ]


def test_ids_differ_but_depend_only_on_the_command_and_their_own_reaction(issue):
    def ids(command_id, *reactions):
        return {each.message_id for each in issue(command_id, *reactions)}

    command_id = uuid4()
    of_both = ids(command_id, first, second)
    assert len(of_both) == 8
    assert ids(command_id, second) < of_both
    assert not ids(uuid4(), first, second) & of_both


class Refusing(with_services.Purses):
    @handles(Book)
    def book(self, command: Book) -> Change:
        self.session.add(Purse(id=command.purse_id, balance=command.cents))
        self.session.flush()
        change = self.done().then(note("booked"))
        if command.note == "reject":
            raise DomainError("No.")
        if command.note == "refuse and tell":
            self.session.rollback()
            return self.done().then(note("refused"))
        return change


def test_an_application_service_can_refuse_and_tell(world_of):
    service = Service("purse", Refusing, "purse_id", metadata=Purse.metadata)
    world = world_of(with_services, SERVICES=(service,), PUBLICATION_EXCHANGES=["bank"])
    for number, text in enumerate(["", "reject", "refuse and tell"]):
        world.handle(Book(purse_id=number, cents=1, note=text))
    assert world.publications == [note("booked"), note("refused")]
    assert [each.aggregate_id for each in read_all_publications(world.database)] == ["0", "2"]
    assert len(world.database.read(Purse.__table__.select())) == 1


def test_a_handler_alone_gives_its_publications_to_the_repository():
    repository = MemoryRepository(Gauge, "gauge")
    Gauges(repository).handle(Publish(gauge_id=1, arguments=[{"exchange": "bank", "body": ["a"]}]))
    assert (repository.publications, repository.follow_ups) == ([note("a")], [])


def test_a_task_or_a_schedule_is_told_to_return_a_command():
    with pytest.raises(TypeError, match="Return a command, and let its handler publish"):
        follow_ups_from_result([note("a")], "charge")


@pytest.mark.parametrize(
    ("names", "words"), [("bank", "even for one"), ((7,), "must be a str"), (("x" * 256,), "255")]
)
def test_a_wrong_list_of_exchanges_is_refused_at_the_start(world_of, names, words):
    with pytest.raises(SettingsError, match=words):
        world_of(with_publications, PUBLICATION_EXCHANGES=names).handle(Set(gauge_id=1, value=1))


@pytest.mark.parametrize(("name", "key"), [(None, None), ("set", "gauge.*")])
def test_a_shard_refuses_a_pattern_that_would_hear_the_other_shards(monkeypatch, name, key):
    def hear(event: RawMessage) -> None:
        return None

    monkeypatch.setenv("AGGREGATES", with_publications.__name__)
    shard = settings(shard_keys=frozenset("01"), command_exchange="commands")
    entries = [Subscription(BUS, "set", hear)]
    monkeypatch.setattr(with_publications, "SUBSCRIPTIONS", entries, raising=False)
    compose(shard)
    entries[0] = Subscription(BUS, name, hear, key=key)
    with pytest.raises(SettingsError, match="by its name alone"):
        compose(shard)


def test_a_repeated_call_gets_the_answer_of_a_handler_again(world_of):
    def answer(call: RawMessage) -> Publish:
        arguments = [
            {"exchange": "", "routing_key": key, "body": [key]} for key in (call.reply_to, "other")
        ]
        return Publish(gauge_id=1, arguments=arguments)

    world = world_of(with_publications, SUBSCRIPTIONS=(Subscription.of_queue("calls", answer),))
    world.deliver("calls", RawMessage(message_id="1", reply_to="first", correlation_id="a"))
    world.deliver("calls", RawMessage(message_id="1", reply_to="second", correlation_id="b"))
    assert [(each.routing_key, each.body, each.correlation_id) for each in world.publications] == [
        ("first", ["first"], "a"),
        ("other", ["other"], "a"),
        ("second", ["first"], "b"),
    ]
