"""The benchmark tells the truth about what was measured."""

from xml.etree import ElementTree

import pytest

from benchmarks.chart import chart
from benchmarks.handlers.cases import Handler, HandlerCase
from benchmarks.handlers.measure import Comparison, Speed
from benchmarks.report import sheets
from benchmarks.results import Results
from benchmarks.settings import read_settings
from benchmarks.systems import SYSTEMS
from benchmarks.tasks import CoroutineMeasurement, TaskMeasurement
from benchmarks.throughput import Measurement


def measurement(rate: float, cpu: float = 1.0) -> Measurement:
    return Measurement(1.0, int(rate), {"consumer": cpu}, {"consumer": 1})


def test_the_fastest_of_the_peers_is_the_one_to_beat() -> None:
    peers = {"celery": [measurement(900)], "dramatiq": [measurement(1_000)]}
    results = Results(throughput={"ours-1": [measurement(12_000)], **peers})
    assert results.fastest_peer == "dramatiq"


def test_a_median_decides_and_not_the_best_round() -> None:
    rounds = [measurement(rate) for rate in (99_000, 3_000, 2_000)]
    results = Results(throughput={"ours-1": rounds, "dramatiq": [measurement(1_000)]})
    assert results.rate("ours-1") == 3_000


def test_each_way_to_scale_is_compared_with_one_of_its_own_kind() -> None:
    rates = {("shards", 1): [100], ("shards", 4): [900, 350, 300], ("task processes", 1): [40]}
    (sheet,) = sheets(Results(scaling=rates))
    assert [line[-1] for line in sheet.lines] == ["1.00", "3.50", "1.00"]


def test_commands_with_a_deadline_are_reported_beside_those_without() -> None:
    rounds = {"a deadline each": [measurement(1_000)], "no deadline": [measurement(4_000)]}
    (sheet,) = sheets(Results(throughput=rounds))
    assert [line[:3] for line in sheet.lines] == [
        ["a deadline each", "1,000", "0.25"],
        ["no deadline", "4,000", "1.00"],
    ]


def test_the_rate_of_tasks_is_reported_as_a_share_of_what_the_threads_allow() -> None:
    rounds = [TaskMeasurement(160, 0.03), TaskMeasurement(288, 0.5), TaskMeasurement(304, 0.02)]
    (sheet,) = sheets(Results(tasks=rounds))
    assert [line[1] for line in sheet.lines] == ["288", "0.90", "30.0"]


def test_coroutines_are_reported_with_their_share_and_their_costs() -> None:
    rounds = [
        CoroutineMeasurement(990, 0.0009, 90_000_000, 12),
        CoroutineMeasurement(950, 0.0004, 100_000_000, 14),
        CoroutineMeasurement(400, 0.0003, 170_000_000, 40),
    ]
    (sheet,) = sheets(Results(coroutines=rounds))
    assert sheet.lines == [["AsyncTaskHandler", "950", "400 to 990", "0.95", "400", "100", "14"]]


def test_a_handler_is_reported_beside_the_same_work_of_dramatiq() -> None:
    ours = {HandlerCase(Handler.LEDGER_AGGREGATE): [Speed(2_000, 0.02)]}
    peer = {HandlerCase(Handler.LEDGER): [Speed(400, 10)]}
    (sheet,) = sheets(Results(handlers={1: Comparison(0.0012, 8, ours, peer)}))
    assert "a round trip of 1.20 ms, dramatiq with 2 x 8 threads" in sheet.title
    assert sheet.lines[0][2:] == ["2,000", "400", "5.00", "0.02", "10.00"]


def test_the_large_project_is_compared_with_the_small_one_of_the_same_round() -> None:
    rounds = [(100e-6, 110e-6), (200e-6, 300e-6), (400e-6, 440e-6)]
    (sheet,) = sheets(Results(handler_cpu={HandlerCase(Handler.TRIGGER): rounds}))
    assert sheet.lines[0][2:] == ["200", "-", "300", "1.10"]


def test_the_chart_is_xml_with_a_bar_for_each_system() -> None:
    root = ElementTree.fromstring(chart("a < b", {"ours-1": 5_000.0, "plain & simple": 300.0}))
    assert len(root.findall("{http://www.w3.org/2000/svg}rect")) == 2


def test_only_two_consumers_in_parallel_give_up_the_order() -> None:
    assert SYSTEMS["ours-1"].environment == {}
    assert SYSTEMS["ours-2"].environment == {"SINGLE_ACTIVE_CONSUMER": "false"}


def test_an_unknown_part_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PARTS", "throughput,speed")
    with pytest.raises(SystemExit, match="PARTS: speed"):
        read_settings()
