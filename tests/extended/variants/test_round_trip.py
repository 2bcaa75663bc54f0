"""Random classes of all supported types: values come back equal from the table and the event."""

import json
import struct
from collections.abc import Callable
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from math import isfinite, nextafter
from random import Random
from typing import Annotated, Any, Literal
from uuid import UUID, uuid4

import pytest
import sqlalchemy as sa
from jsonschema import Draft7Validator

from domain.meta import Meta
from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from tests.support.records import PUT, Records, record_aggregate
from worker.tooling.contract.document import build_asyncapi_document

SEEDS = [*range(4), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(4, 12))]
TEXTS = ["", " ", "007", "1e3", "null", "\\N", "a'b\"c\\", "tab\tline\r\n", "žluť 😀", "%s :x"]
FLOATS = [0.0, 0.1, 0.1 + 0.2, 1e22, 2.0**53, 2.0**63, 5e-324, -1.7976931348623157e308]


@dataclass(frozen=True)
class Sample:
    """One value: in Python, as a sender writes it, and as an event has it."""

    value: Any
    sent: Any
    published: Any


@dataclass(frozen=True)
class RandomType:
    """An annotation with generators of valid samples, and of JSON that must be refused."""

    annotation: Any
    sample: Callable[[], Sample]
    invalid: Callable[[], Any]


class InAnyOrder(list):
    """The items of a published set."""

    __hash__ = None

    def __eq__(self, other):
        return len(self) == len(other) and all(item in other for item in self)


def plain(annotation, value, invalid, to_json=lambda value: value) -> RandomType:
    def sample() -> Sample:
        drawn = value()
        return Sample(drawn, to_json(drawn), to_json(drawn))

    return RandomType(annotation, sample, invalid)


class TypeGenerator:
    """Makes random types and their values from one seed."""

    def __init__(self, seed: int) -> None:
        self.random = Random(seed)

    def any_type(self, depth: int = 2, *, hashable: bool = False) -> RandomType:
        makers = [self.integer, self.real, self.decimal, self.text, self.choice, self.simple]
        if depth:
            makers += [
                lambda: self.optional(self.any_type(depth - 1, hashable=hashable)),
                lambda: self.part(depth - 1, hashable),
                lambda: self.collection(tuple, self.any_type(depth - 1, hashable=hashable)),
                lambda: self.collection(frozenset, self.any_type(depth - 1, hashable=True)),
            ]
        if depth and not hashable:
            makers += [
                lambda: self.collection(list, self.any_type(depth - 1)),
                lambda: self.collection(set, self.any_type(depth - 1, hashable=True)),
                lambda: self.mapping(self.any_type(depth - 1)),
            ]
        return self.random.choice(makers)()

    def one_of(self, *values: Any) -> Callable[[], Any]:
        return lambda: self.random.choice(values)

    def integer(self) -> RandomType:
        low, high = self.random.choice([(-(2**63), 2**63 - 1), (0, 100), (-(2**53) - 1, 2**53 + 1)])
        return plain(
            Annotated[int, Meta(min=low, max=high)],
            lambda: self.random.choice([low, high, self.random.randint(low, high)]),
            self.one_of(low - 1, high + 1, 1.5, "7", True),
        )

    def real(self) -> RandomType:
        def any_bits() -> float:
            (number,) = struct.unpack("d", self.random.randbytes(8))
            is_usable = isfinite(number) and self.random.random() < 0.7
            return number if is_usable else self.random.choice(FLOATS)

        if self.random.random() < 0.7:
            return plain(float, any_bits, self.one_of(2**53 + 1, 10**400, "1.5", True))
        beyond = self.one_of(nextafter(1, 2), -5e-324)
        return plain(Annotated[float, Meta(min=0, max=1)], self.random.random, beyond)

    def decimal(self) -> RandomType:
        digits = self.random.randint(1, 18)
        places = self.random.randint(0, digits)
        largest = 10**digits - 1

        def text(units: int, places: int = places) -> str:
            return f"{Decimal(units).scaleb(-places):f}"

        def sample() -> Sample:
            units = self.random.choice([0, largest, -largest, self.random.randint(0, largest)])
            value = Decimal(text(units))
            return Sample(value, f"{value.normalize():f}", text(units))

        invalid = self.one_of(text(largest + 1), text(1, places + 1), 0.5, "NaN")
        return RandomType(Annotated[Decimal, Meta(digits=digits, places=places)], sample, invalid)

    def text(self) -> RandomType:
        invalid = self.one_of("x" * 13, "a\0", "\ud800", 7)
        return plain(Annotated[str, Meta(max_length=12)], self.one_of(*TEXTS), invalid)

    def choice(self) -> RandomType:
        texts = self.random.sample(TEXTS, 3)
        invalid = self.one_of("other", 0)
        if self.random.random() < 0.5:
            return plain(Literal[tuple(texts)], self.one_of(*texts), invalid)
        members = Enum("Choice", dict(zip("ABC", texts, strict=True)))
        return plain(members, self.one_of(*members), invalid, lambda member: member.value)

    def simple(self) -> RandomType:
        def day() -> date:
            return date.fromordinal(self.random.randint(2, date.max.toordinal() - 1))

        def moment() -> datetime:
            zone = timezone(timedelta(minutes=self.random.randint(-23 * 60, 23 * 60)))
            since_midnight = timedelta(microseconds=self.random.randrange(86_400 * 10**6))
            return datetime.combine(day(), datetime.min.time(), zone) + since_midnight

        def uuid() -> UUID:
            return UUID(int=self.random.getrandbits(self.random.choice([8, 128])))

        types = [
            plain(bool, self.one_of(True, False), self.one_of(1, "true")),
            plain(date, day, self.one_of("2026-02-30", "2026-01-31T12:00:00Z"), date.isoformat),
            plain(datetime, moment, self.one_of("2026-01-31T12:00:00"), datetime.isoformat),
            plain(UUID, uuid, self.one_of("7", 7), str),
        ]
        return self.random.choice(types)

    def optional(self, inner: RandomType) -> RandomType:
        def sample() -> Sample:
            return Sample(None, None, None) if self.random.random() < 0.3 else inner.sample()

        return RandomType(inner.annotation | None, sample, inner.invalid)

    def part(self, depth: int, hashable: bool) -> RandomType:
        types = {name: self.any_type(depth, hashable=hashable) for name in ("first", "second")}
        fields = [(name, one.annotation) for name, one in types.items()]
        part = make_dataclass("Part", fields, frozen=True)

        def sample() -> Sample:
            return combined({name: one.sample() for name, one in types.items()}, part)

        def invalid() -> Any:
            wrong = self.random.choice([{"first": types["first"].invalid()}, {"unknown": 1}])
            return sample().sent | wrong

        return RandomType(part, sample, invalid)

    def mapping(self, inner: RandomType) -> RandomType:
        def sample() -> Sample:
            keys = self.random.sample(TEXTS, self.random.randint(0, 3))
            return combined({key: inner.sample() for key in keys}, dict)

        return RandomType(dict[str, inner.annotation], sample, lambda: {"a": inner.invalid()})

    def collection(self, container: type, inner: RandomType) -> RandomType:
        is_set = container in (set, frozenset)

        def sample() -> Sample:
            items = [inner.sample() for _ in range(self.random.randint(0, 3))]
            if is_set:
                items = list({item.value: item for item in items}.values())
            published = (InAnyOrder if is_set else list)(item.published for item in items)
            value = container(item.value for item in items)
            return Sample(value, [item.sent for item in items], published)

        def invalid() -> Any:
            repeated = [inner.sample().sent] * (2 if is_set else 4)
            return self.random.choice([[inner.invalid()], repeated])

        arguments = (inner.annotation, ...) if container is tuple else inner.annotation
        return RandomType(Annotated[container[arguments], Meta(max_items=3)], sample, invalid)


def combined(samples: dict[str, Sample], build: Callable[..., Any]) -> Sample:
    return Sample(
        build(**{name: sample.value for name, sample in samples.items()}),
        {name: sample.sent for name, sample in samples.items()},
        {name: sample.published for name, sample in samples.items()},
    )


def put_and_compare(records: Records, types: dict[str, RandomType], ids: list[UUID]) -> None:
    samples = [combined({name: one.sample() for name, one in types.items()}, dict) for _ in ids]
    bodies = [{"record_id": str(id), **one.sent} for id, one in zip(ids, samples, strict=True)]
    events = records.put(*bodies)
    views = {view.id: view for view in records.views()}
    for id, sample, event in zip(ids, samples, events, strict=True):
        assert event.type == "record.Stored", event.body
        assert {name: event.body[name] for name in types} == sample.published
        assert {name: getattr(views[id], name) for name in types} == sample.value

    messages = build_asyncapi_document(records.component, "1")["components"]["messages"]
    Draft7Validator(messages[PUT]["payload"]).validate({"command_id": str(uuid4()), **bodies[0]})
    Draft7Validator(messages["record.Stored"]["payload"]).validate(events[0].body)

    codec, (aggregate,) = records.component.codec, records.component.aggregates
    snapshot = aggregate.snapshot_class(command_id=uuid4(), **vars(views[ids[0]]))
    body = json.loads(codec.encode(snapshot)[2])
    resent = {"command_id": str(uuid4()), "record_id": body["id"], **{n: body[n] for n in types}}
    command = codec.decode(PUT, resent)
    assert {name: getattr(command, name) for name in types} == samples[0].value


@pytest.mark.parametrize("seed", SEEDS)
def test_values_come_back_equal_and_values_beyond_their_limits_are_refused(database, seed):
    generator = TypeGenerator(seed)
    types = {f"field_{number}": generator.any_type() for number in range(10)}
    # A column with a default sends the rows through the ORM, and a large batch goes by COPY.
    columns = [sa.Column("version", sa.Integer, server_default="0")] if seed % 4 == 1 else []
    ids = [uuid4() for _ in range(MIN_ROWS_FOR_COPY if seed % 4 == 0 else 8)]
    annotations = {name: one.annotation for name, one in types.items()}
    records = Records(database, record_aggregate(annotations, columns=columns, snapshot=True))

    put_and_compare(records, types, ids)  # inserts
    put_and_compare(records, types, ids[:8])  # updates

    before = records.views()
    valid = {"record_id": str(ids[0])} | {name: one.sample().sent for name, one in types.items()}
    wrong = [(name, one.invalid()) for name, one in types.items() for _ in range(3)]
    outcomes = records.put(*({**valid, name: value} for name, value in wrong))
    for (name, value), outcome in zip(wrong, outcomes, strict=True):
        assert (outcome.type, outcome.body.get("code")) == ("CommandFailed", "invalid"), value
        assert outcome.body["reason"].startswith(name)
    assert records.views() == before
