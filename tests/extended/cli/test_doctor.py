"""What `doctor` prints, and how it ends."""

import json

import pytest
import yaml
from click import unstyle
from click.testing import Result

from tests.support.command_line import worker
from tests.support.component import settings
from worker.amqp.declarations import queue_and_exchange_declarations
from worker.cli import doctor as cli
from worker.cli import printing
from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT, BROKER_CHECK_SUBJECT
from worker.operations.doctor.report import DoctorReport

ESCAPE = "\x1b[31m"


@pytest.fixture
def mock_findings(monkeypatch):
    """Return what makes the doctor find these, and lets the rest of the command be as it is."""

    def set_findings(*findings, missing=0, declare=True):
        mine = settings(declare=declare)
        report = DoctorReport()
        report.add_findings(BACKLOG_CHECK_SUBJECT, findings)
        report.missing_declarations = queue_and_exchange_declarations(mine)[:missing]
        monkeypatch.setattr(cli, "load_settings_and_logging", lambda: mine)
        monkeypatch.setattr(cli, "examine", lambda _: report)

    return set_findings


def doctor(*options: str) -> Result:
    return worker("doctor", *options)


def test_all_lists_each_finding_as_one_line_with_the_way_out(mock_findings):
    mock_findings(
        BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."),
        BACKLOG_CHECK_SUBJECT.wrong("stands", "It stands.", "Push it."),
    )
    result = doctor("--all")
    assert result.output.splitlines() == [
        "wrong    work       It stands. Push it.",
        "ok       work       It flows.",
        "1 wrong, 1 ok.",
    ]
    assert result.exit_code == 1


def test_only_json_has_the_total_of_dead_letters_beside_their_causes(mock_findings):
    total = BACKLOG_CHECK_SUBJECT.warning("dead-letters", "In all.", "")
    mock_findings(BACKLOG_CHECK_SUBJECT.warning("dead-letter-cause", "A cause.", ""), total)
    assert doctor().output.splitlines() == ["warning  work       A cause.", "1 warning."]
    assert len(json.loads(doctor("--json").output)["findings"]) == 2
    mock_findings(total)
    assert doctor().output.splitlines() == ["warning  work       In all.", "1 warning."]


def test_a_pipe_gets_each_problem_whole_and_one_line_for_the_rest(mock_findings):
    facts = "Ready: 3. " * 30
    mock_findings(
        BACKLOG_CHECK_SUBJECT.wrong("stands", f"It stands. {facts.strip()}", "Push it."),
        BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."),
        *[BROKER_CHECK_SUBJECT.ok("answers", "It answers.")] * 2,
    )
    assert doctor().output.splitlines() == [
        f"wrong    work       It stands. {facts}Push it.",
        "ok       broker",
        "1 wrong, 3 ok.",
    ]


def test_all_lists_the_passed_checks_on_a_terminal_too(mock_findings, monkeypatch):
    monkeypatch.setattr(printing.console, "_force_terminal", True)
    mock_findings(
        BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."),
        BACKLOG_CHECK_SUBJECT.wrong("stands", "It stands.", "Push it."),
    )
    assert [line.rstrip() for line in unstyle(doctor("--all").output).splitlines()] == [
        "wrong    work: It stands.",
        "         What to do: Push it.",
        "",
        "ok       work       It flows.",
        "1 wrong, 1 ok.",
    ]


def test_json_is_one_document(mock_findings):
    mock_findings(
        BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."),
        BACKLOG_CHECK_SUBJECT.wrong("stands", "It stands.", "Push it."),
    )
    report = json.loads(doctor("--json").output)
    assert report["exit_code"] == 1
    assert [finding["code"] for finding in report["findings"]] == ["stands", "flows"]
    assert report["findings"][0] == {
        "code": "stands",
        "subject": "work",
        "state": "wrong",
        "sentence": "It stands.",
        "way_out": "Push it.",
        "page": "",
        "headline": "It stands.",
        "facts": "",
    }


@pytest.mark.parametrize("options", [(), ("--json",)])
def test_neither_secrets_nor_what_steers_a_terminal_is_shown(mock_findings, options):
    mock_findings(
        BACKLOG_CHECK_SUBJECT.wrong(
            "stands", f"amqp://me:s3cret@host {ESCAPE}\nnext", "password=s3cret"
        )
    )
    output = doctor(*options).output
    assert "s3cret" not in output
    assert "\x1b" not in output
    assert "next" in output
    assert output.count("\n") == (1 if options else 2)


def test_a_terminal_gets_headline_facts_and_remedy_on_separate_lines(mock_findings, monkeypatch):
    monkeypatch.setattr(printing.console, "_force_terminal", True)
    mock_findings(
        BACKLOG_CHECK_SUBJECT.wrong("stands", f"[red]It stands {ESCAPE}. Ready: 3.", "Push it."),
        BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."),
        *[BROKER_CHECK_SUBJECT.ok("flows", "It answers.")] * 2,
    )
    with printing.console.capture() as printed:
        assert doctor().output == "1 wrong, 3 ok.\n"
    assert [line.rstrip() for line in unstyle(printed.get()).splitlines()] == [
        "wrong    work: [red]It stands \\x1b[31m.",
        "         Ready: 3.",
        "         What to do: Push it.",
        "",
        "ok       broker",
    ]


def test_a_wrong_setting_is_a_finding(monkeypatch):
    monkeypatch.setenv("BATCH_SIZE", "many")
    result = doctor("--json")
    (finding,) = json.loads(result.output)["findings"]
    assert (result.exit_code, finding["subject"], finding["state"]) == (1, "settings", "wrong")
    assert finding["code"] == "invalid-setting"
    assert "BATCH_SIZE" in finding["sentence"]


@pytest.mark.parametrize("url", ["localhost:15672", "ftp://host", "http://", "http://host:port"])
def test_a_management_url_that_is_none_is_refused_by_name(monkeypatch, url):
    monkeypatch.setenv("MANAGEMENT_URL", url)
    assert "MANAGEMENT_URL" in doctor().output


def test_what_is_missing_is_printed_where_we_do_not_declare(mock_findings):
    mock_findings(BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."), missing=2, declare=False)
    output = doctor().output
    assert '"name": "tests.events"' in output
    assert "apiVersion: rabbitmq.com/v1beta1" in output
    assert '"tests.commands"' not in output
    missing = json.loads(doctor("--json").output)["missing"]
    assert [e["name"] for e in missing["definitions"]["exchanges"]] == ["tests.events"]
    assert len([*yaml.safe_load_all(missing["topology-operator"])]) == 2


def test_nothing_is_printed_to_import_where_we_declare_ourselves(mock_findings):
    mock_findings(BACKLOG_CHECK_SUBJECT.ok("flows", "It flows."), missing=2)
    assert "definitions" not in doctor().output


@pytest.mark.parametrize(("path", "vhost"), [("/mine", "mine"), ("/%2F", "/"), ("", "/")])
def test_declarations_are_written_down_without_any_server(monkeypatch, path, vhost):
    monkeypatch.setenv("AMQP_URL", f"amqp://guest:guest@127.0.0.1:1{path}")
    monkeypatch.setenv("COMPONENT_NAME", "shop")
    content = json.loads(doctor("--definitions").output)
    names = [(queue["vhost"], queue["name"]) for queue in content["queues"]]
    assert names == [(vhost, "shop.commands.dead"), (vhost, "shop.commands")]
    documents = [*yaml.safe_load_all(doctor("--topology-operator").output)]
    assert [document["kind"] for document in documents] == ["Exchange", "Queue", "Queue"]
