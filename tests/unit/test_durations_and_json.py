"""Durations and free-form JSON: in messages, columns, the catalogue, `send` and the console."""

import json
from dataclasses import dataclass, field, make_dataclass, replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from typing import Annotated
from uuid import UUID, uuid4

import jsonschema
import marshmallow
import pydantic
import pytest
import sqlalchemy as sa
from hypothesis import example, given, settings
from hypothesis import strategies as st
from sqlalchemy.dialects.postgresql import INTERVAL

from domain import JsonValue, Meta
from domain.durations import MAX_DURATION
from persistence import Duration, Timestamp, ValueObject, steps
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.engine.bulk import MIN_ROWS_FOR_COPY
from persistence.engine.errors import StatementRefused, UnsuitableDatabase
from persistence.schema.column_types import column_types_differ
from persistence.schema.foreign_tables import check_foreign_tables
from persistence.schema.rendering import render_column_type
from persistence.schema.steps.rows import MigrationStopped
from schemas import CommandSchema, fields
from schemas.errors import CatalogueError, Undecodable
from schemas.foreign_events import ForeignEventReader
from tests.support.records import PUT, Records, record_aggregate
from tests.unit.test_floats_and_sets import catalogue_with, component_with
from worker.client.remote import RemoteCommand, encode_remote
from worker.console.pages.send import command_body_from_form
from worker.operations.correcting import with_corrected_body
from worker.operations.drafts import build_validated_command_draft
from worker.runtime.exceptions import NotReplayable
from worker.runtime.showing import json_text
from worker.testing.commands import encode_command
from worker.testing.foreign_events import to_json
from worker.tooling.contract.comparison import compare_asyncapi_documents
from worker.tooling.contract.page import render_catalogue_page

FIRST = UUID(int=1)
SECOND = UUID(int=2)

durations = st.timedeltas(-MAX_DURATION, MAX_DURATION)
texts = st.text(st.characters(codec="utf-8", exclude_characters="\0"))
floats = st.floats(allow_nan=False, allow_infinity=False)
json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | floats | texts,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(texts, inner, max_size=3),
    max_leaves=10,
)


@dataclass(frozen=True)
class Plan:
    periods: tuple[timedelta, ...]
    extra: JsonValue = field(default_factory=dict)


def nested(depth: int) -> str:
    return "[" * depth + "]" * depth


def read_foreign(kind, text: str):
    reader = ForeignEventReader(make_dataclass("Seen", [("value", kind)]))
    return reader.read(b'{"value": %s}' % text.encode()).value


def copy_to_second(command):
    return replace(command, record_id=SECOND) if command.record_id == FIRST else None


@pytest.mark.parametrize("by_orm", [False, True])
@pytest.mark.parametrize("example_count", [5, pytest.param(50, marks=pytest.mark.long)])
def test_values_come_back_equal_through_a_message_a_follow_up_and_the_table(
    database, by_orm, example_count
):
    types = {"period": timedelta, "extra": JsonValue, "labels": dict[str, JsonValue], "plan": Plan}
    columns = [sa.Column("extra", ValueObject(JsonValue), server_default="{}")] if by_orm else []
    records = Records(database, record_aggregate(types, columns=columns, follow_up=copy_to_second))
    codec = records.component.codec

    @settings(max_examples=example_count)
    @given(durations, json_values)
    @example(MAX_DURATION, None)
    @example(-MAX_DURATION, 1)
    @example(timedelta(microseconds=-1), True)
    @example(timedelta(0), 1.0)
    @example(timedelta(days=400), [10**40, 1e23, -0.0, 5e-324, "null", {"": None}])
    @example(timedelta(minutes=10), json.loads(nested(64)))
    def round_trip(period, extra):
        values = {"period": period, "extra": extra, "labels": {"a": extra}}
        values["plan"] = Plan((period,), extra)
        _, _, body = codec.encode(codec.command_class(PUT, 1)(record_id=FIRST, **values))
        sent = json.loads(body)
        first, second = [*records.put(sent), *records.apply_follow_ups()]
        for event, view in zip((first, second), records.views(), strict=True):
            # Unlike `==`, the text tells 1 from 1.0 and from True.
            assert repr({name: getattr(view, name) for name in types}) == repr(values)
            assert repr(event.body["extra"]) == repr(extra)
            assert all(event.body[name] == sent[name] for name in types)

    round_trip()


def test_a_large_batch_stores_each_duration(database):
    records = Records(database, record_aggregate({"period": timedelta}))
    periods = [MAX_DURATION // (-3) ** (number % 40) for number in range(MIN_ROWS_FOR_COPY)]
    records.put(*({"period": fields.Duration().to_wire(each)} for each in periods))
    assert sorted(view.period for view in records.views()) == sorted(periods)


HOUR = timedelta(hours=1)
NOON = datetime(2026, 1, 31, 12, tzinfo=UTC)
PERIOD = sa.Column("period", Duration)
START = sa.Column("start", Timestamp)
PERIODS = sa.Table("periods", sa.MetaData(), PERIOD, START)


def store_periods(database, *hours: int) -> None:
    PERIODS.create(database.engine)
    rows = [{"period": count * HOUR, "start": NOON} for count in hours]
    database.write(PERIODS.insert().values(rows))


def test_sql_that_sqlite_would_get_wrong_runs_only_on_postgresql(database):
    store_periods(database, 1)
    for expression, expected in [
        (START + PERIOD < NOON, False),
        (NOON - PERIOD, NOON - HOUR),
        (sa.func.avg(PERIOD), HOUR),
        (sa.func.first_value(PERIOD).over(), HOUR),
        (sa.select(sa.func.first_value(PERIOD).over().label("first")).subquery().c.first, HOUR),
        (sa.func.date(START) + PERIOD > sa.func.date(START), True),
        (sa.extract("epoch", PERIOD), 3600),
    ]:
        if database.is_postgresql:
            assert database.read(sa.select(expression))[0][0] == expected
            continue
        with pytest.raises(TypeError, match="would be wrong on SQLite"):
            database.read(sa.select(expression))


def test_sqlite_takes_the_type_of_a_window_function_from_the_program(sqlite):
    store_periods(sqlite, 1, 2)
    microseconds = sa.type_coerce(PERIOD, sa.BigInteger)
    total = sa.func.sum(microseconds, type_=Duration()).over()
    assert sqlite.read(sa.select(total))[0][0] == 3 * HOUR


def test_sqlite_stores_no_difference_of_times_as_a_duration(sqlite):
    store_periods(sqlite, 1)
    with pytest.raises(TypeError, match="would be wrong on SQLite"):
        sqlite.write(PERIODS.update().values(period=START - NOON))
    sqlite.write(PERIODS.update().values(period=PERIOD + HOUR))
    assert sqlite.read(sa.select(PERIOD)) == [(2 * HOUR,)]


def test_a_constraint_may_compare_a_duration(database):
    period = sa.Column("period", Duration)
    table = sa.Table("periods", sa.MetaData(), period, sa.CheckConstraint(period > HOUR))
    table.create(database.engine)
    database.write(table.insert().values(period=2 * HOUR))
    with pytest.raises(StatementRefused):
        database.write(table.insert().values(period=HOUR))


def test_sql_compares_adds_and_sums_durations(database):
    store_periods(database, 25, -1, 9)
    is_long = PERIOD.between(HOUR, 30 * HOUR) & PERIOD.not_in([HOUR]) & PERIOD.is_not(None)
    query = sa.select(PERIOD + PERIOD, HOUR - PERIOD).where(is_long).order_by(PERIOD)
    assert database.read(query) == [(18 * HOUR, -8 * HOUR), (50 * HOUR, -24 * HOUR)]
    assert database.read(sa.select(sa.func.sum(PERIOD), sa.func.count(PERIOD))) == [(33 * HOUR, 3)]
    query = sa.select(sa.case({25 * HOUR: "long"}, value=PERIOD))
    assert database.read(query.where(sa.tuple_(PERIOD, 1) > sa.tuple_(9 * HOUR, 1))) == [("long",)]
    for default in (HOUR, 3 * HOUR):  # The second statement comes from SQLAlchemy's cache.
        total = sa.func.coalesce(sa.func.sum(PERIOD), default)
        query = sa.select(total, total > 2 * HOUR).where(sa.false())
        assert database.read(query) == [(default, default > 2 * HOUR)]
    ((stored,),) = database.read(sa.text("SELECT min(period) FROM periods"))
    assert stored == (-HOUR if database.is_postgresql else -3_600_000_000)


@pytest.mark.parametrize(
    ("text", "seconds", "published"),
    [
        ("PT-1M-1.5S", -61.5, "-PT1M1.5S"),  # Java
        ("PT-0.5S", -0.5, "-PT0.5S"),
        ("PT8760H", 365 * 86_400, "P365D"),
        ("-PT-6H+3M", 21_420, "PT5H57M"),
        ("-P1DT2H3M4.5S", -93_784.5, "-P1DT2H3M4.5S"),  # XmlConvert
        ("PT10.0000000S", 10, "PT10S"),
        ("P0D", 0, "PT0S"),
        ("P2W", 14 * 86_400, "P14D"),
        ("PT0,5H", 1800, "PT30M"),
    ],
)
def test_a_duration_is_read_however_a_library_writes_it(sqlite, text, seconds, published):
    records = Records(sqlite, record_aggregate({"period": timedelta}))
    (event,) = records.put({"period": text})
    assert event.body["period"] == published
    assert records.views()[0].period == timedelta(seconds=seconds)
    assert read_foreign(timedelta, f'"{text}"') == timedelta(seconds=seconds)
    jsonschema.validate(text, fields.Duration().json_schema())


@given(st.timedeltas(timedelta(days=-364), timedelta(days=364)), json_values)
def test_pydantic_and_the_component_read_each_other(period, extra):
    adapter = pydantic.TypeAdapter(Plan)
    plan = Plan((period,), extra)
    assert ForeignEventReader(Plan).read(adapter.dump_json(plan)) == plan
    assert adapter.validate_json(to_json(plan)) == plan


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        (["P1Y", "-P1Y35DT1S", "P1M", "P0Y1M"], 'send days, such as "P365D"'),
        (["PT0.0000001S", "PT1.000000001S"], "at most 6 decimal places"),
        (["P106751992D", "-PT99999999999999999999H"], "longer than 106751991 days"),
        (["", "P", "PT", "P1DT", "PT1S1M", "PT1S\n", "P٣D", "30", 30, True], "Not an ISO 8601"),
        ([f"P{'9' * 100_000}D"], "Not an ISO 8601"),
    ],
)
def test_an_invalid_duration_gets_a_reason(sqlite, values, reason):
    records = Records(sqlite, record_aggregate({"period": timedelta}))
    for value in values:
        (outcome,) = records.put({"period": value})
        assert outcome.body["code"] == "invalid"
        assert reason in outcome.body["reason"]
        with pytest.raises(Undecodable, match=reason):
            read_foreign(timedelta, json.dumps(value))


@pytest.mark.parametrize(
    ("text", "seconds"),
    [
        ("-1.02:03:04.5000000", -93_784.5),
        ("00:30:00", 1800),
        ("-1 23:00:00", -3600),
        ("-1.5s", -1.5),
        ("P0Y0M1D", 86_400),
    ],
)
def test_a_foreign_duration_has_further_spellings(text, seconds):
    assert read_foreign(timedelta, f'"{text}"') == timedelta(seconds=seconds)


@pytest.mark.parametrize(
    ("texts", "reason"),
    [
        ([nested(65), nested(600), nested(100_000)], "nested too deeply"),
        (["[1e400]", "1e-400", '{"a": 0.12345678901234567890}', "9007199254740993.0"], "float"),
        (['["\\u0000"]', '{"\\ud800": 1}'], "NUL or a lone surrogate"),
        (['[{"a": 1, "a": 2}]'], "same name twice"),
        (["[NaN]"], "NaN"),
    ],
)
def test_json_that_would_not_come_back_equal_gets_a_reason(sqlite, texts, reason):
    records = Records(sqlite, record_aggregate({"extra": JsonValue}))
    for text in texts:
        records.put(b'{"extra": %s}' % text.encode())
        (letter,) = DeadLetterReader(sqlite, "tests").newest(ALL_DEAD_LETTERS, 1)
        assert text.encode()[:2000] in letter.body
        assert reason in letter.reason
        with pytest.raises(Undecodable, match=reason):
            read_foreign(JsonValue, text)


def test_a_correction_rounds_no_number(sqlite):
    records = Records(sqlite, record_aggregate({"extra": JsonValue}))
    records.put(b'{"extra": [0.12345678901234567890]}')
    (letter,) = DeadLetterReader(sqlite, "tests").newest(ALL_DEAD_LETTERS, 1)
    with pytest.raises(NotReplayable, match="would round"):
        with_corrected_body(records.component, letter, letter.body)


def test_a_handler_may_use_an_enum_of_texts_but_no_value_that_contains_itself():
    size = StrEnum("Size", {"SMALL": "S"}).SMALL
    assert repr(fields.JsonValue().to_wire({size: [size]})) == "{'S': ['S']}"
    endless = []
    endless += [endless, endless]
    with pytest.raises(ValueError, match="at most 64 levels"):
        fields.JsonValue().to_wire(endless)


@pytest.mark.parametrize("value", [FIRST, (1,), {1: 2}])
def test_a_scenario_converts_no_value_that_a_client_would_refuse(value):
    codec = component_with(plan=Plan).codec
    command = codec.command_class(PUT, 1)(record_id=FIRST, plan=Plan((), [value]))
    with pytest.raises(ValueError, match="extra cannot be written"):
        encode_command(codec, command, {})


def test_a_migration_advises_quoting_a_text_that_becomes_json():
    types = {"old": steps.TextOf("str"), "new": steps.TextOf("JsonValue")}
    with pytest.raises(MigrationStopped, match=r"convert=json\.dumps"):
        steps.convert_column("orders", "note", **types, convert=None)


def test_a_limit_of_a_duration_is_refused_with_advice():
    with pytest.raises(CatalogueError, match="check it in `__post_init__`"):
        record_aggregate({"period": Annotated[timedelta, Meta(min=HOUR)]})


def test_a_set_of_json_values_is_refused_at_the_start():
    with pytest.raises(CatalogueError, match="must be hashable"):
        record_aggregate({"items": set[JsonValue]})


def test_a_project_s_own_fields_and_columns_stay_in_force(database):
    columns = [sa.Column("period", sa.Interval), sa.Column("extra", sa.JSON)]
    aggregate = record_aggregate({"period": timedelta, "extra": JsonValue}, columns=columns)

    def parse(text):  # marshmallow 3 would count the further parameters of `json.loads`
        return json.loads(text)

    class PutSchema(CommandSchema):
        message = aggregate.commands.Put
        period = marshmallow.fields.TimeDelta()
        extra = marshmallow.fields.Function(deserialize=parse)

    records = Records(database, replace(aggregate, schemas=(PutSchema,)))
    records.put({"period": 90, "extra": "[1]"})
    (view,) = records.views()
    assert (view.period, view.extra) == (timedelta(seconds=90), [1])
    assert json_text(view.period) == '"0:01:30"'
    assert render_column_type(aggregate.mapping.table.c.period.type) == "sa.Interval()"
    assert column_types_differ(sa.Interval(), Duration())
    assert not column_types_differ(INTERVAL(), Duration())


@pytest.mark.parametrize("sql_type", ["interval(3)", "interval day to minute", "time"])
def test_a_column_that_would_change_durations_is_refused(postgresql, sql_type):
    aggregate = record_aggregate({"period": timedelta})
    Records(postgresql, aggregate)
    check_foreign_tables(postgresql, [aggregate.mapping])
    postgresql.write(sa.text(f"ALTER TABLE {aggregate.mapping.table} ALTER period TYPE {sql_type}"))
    with pytest.raises(UnsuitableDatabase, match=r"period is .* may change"):
        check_foreign_tables(postgresql, [aggregate.mapping])


def test_the_catalogue_has_labels_and_a_valid_example():
    types = {"periods": Annotated[set[timedelta], Meta(min_items=2)], "extra": JsonValue}
    types["period"] = Annotated[timedelta, Meta(example=HOUR)]
    catalogue = catalogue_with(**types)
    entry = catalogue["components"]["messages"][PUT]
    body = entry["examples"][0]["payload"]
    jsonschema.validate(body | {"extra": None}, entry["payload"])
    assert component_with(**types).codec.decode(PUT, body).extra == body["extra"]
    assert "set: duration (ISO 8601" in render_catalogue_page(catalogue)


def test_the_catalogue_claims_no_format_that_refuses_a_fraction():
    catalogue = catalogue_with(period=timedelta)
    period = catalogue["components"]["messages"][PUT]["payload"]["properties"]["period"]
    assert "format" not in period
    assert "pattern" in period
    earlier = json.loads(json.dumps(catalogue).replace('"x-format"', '"format"'))
    assert list(compare_asyncapi_documents(earlier, catalogue)) == []


@pytest.mark.parametrize(
    ("before", "after", "rule"),
    [
        (int, timedelta, "command-type-narrowed"),
        (str, timedelta, "command-form-narrowed"),
        (JsonValue, dict[str, JsonValue], "command-null-refused"),
        (dict[str, str], dict[str, JsonValue], "event-type-widened"),
    ],
)
def test_the_catalogue_check_finds_a_breaking_change(before, after, rule):
    found = compare_asyncapi_documents(catalogue_with(value=before), catalogue_with(value=after))
    assert rule in {finding.rule.id for finding in found}


def by_send(kind, text: str):
    codec = component_with(value=kind).codec
    content = {"record_id": str(uuid4()), "value": text}
    return build_validated_command_draft(codec, PUT, content, typed=content).content["value"]


def by_form(kind, text: str):
    schema = catalogue_with(value=kind)["components"]["messages"][PUT]["payload"]
    return command_body_from_form(schema, {"field.value": text})["value"]


@pytest.mark.parametrize("enter", [by_send, by_form])
def test_an_operator_enters_both_types(enter):
    assert enter(timedelta, "PT30M") == "PT30M"
    for kind in (JsonValue, dict[str, JsonValue]):
        assert enter(kind, '{"a": [null, 1]}') == {"a": [None, 1]}
        for text in ('{"a": NaN}', '{"a": 1, "a": 2}'):
            with pytest.raises(Undecodable, match=r"^value: "):
                enter(kind, text)
    for text in ('{"a": 1', nested(100_000)):
        with pytest.raises(Undecodable, match=r"^value: "):
            enter(JsonValue, text)


def test_a_single_json_value_is_a_text_for_send_and_json_for_the_form():
    assert (by_send(JsonValue, "7"), by_form(JsonValue, "7")) == ("7", 7)
    assert by_form(JsonValue, "null") is None


def test_a_remote_command_has_a_duration_in_the_form_of_messages():
    command = RemoteCommand("plan.Set", Plan((timedelta(minutes=30),)))
    assert json.loads(encode_remote(command).body)["periods"] == ["PT30M"]
