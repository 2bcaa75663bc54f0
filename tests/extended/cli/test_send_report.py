"""The output of `send` for each command."""

import json

import pytest

from schemas.errors import Undecodable
from tests.support.messages import CREATE, codec, message
from worker.amqp.wire import ReceivedMessage
from worker.cli.send_report import SendResultPrinter
from worker.operations.drafts import CommandDraft, build_validated_command_draft
from worker.runtime.exceptions import BrokerUnavailable


def report(*, many: bool = False, wait: bool = False, as_json: bool = False) -> SendResultPrinter:
    return SendResultPrinter(reads_stdin=many, waits_for_outcomes=wait, as_json=as_json)


def command(line: int = 1) -> CommandDraft:
    return build_validated_command_draft(codec(), CREATE, {})._replace(line=line)


def failure(reason: str = "No.") -> ReceivedMessage:
    return message("CommandFailed", {"code": "failed", "reason": reason})


def test_of_one_command_its_body_is_told_once_it_is_sent(capsys):
    one = report()
    sent = command()
    one.add_confirm(sent, True)
    assert json.loads(capsys.readouterr().out) == sent.content
    assert one.failure_count == 0


def test_who_waits_is_told_the_outcome_instead(capsys):
    one = report(wait=True)
    sent = command()
    one.add_confirm(sent, True)
    assert capsys.readouterr().out == ""
    one.add_outcome(sent, message("thing.Created", {"a": 1}))
    assert json.loads(capsys.readouterr().out)["type"] == "thing.Created"
    assert one.failure_count == 0


def test_an_outcome_may_come_before_the_broker_s_confirm():
    one = report(wait=True)
    sent = command()
    one.add_outcome(sent, message("thing.Created", {}))
    one.add_confirm(sent, True)
    assert str(one) == "1 thing.Created, 1 sent"


def test_one_that_the_broker_refuses_is_an_error():
    one = report()
    with pytest.raises(BrokerUnavailable, match="the queue may be full"):
        one.add_confirm(command(), False)


def test_of_many_only_what_went_wrong_is_told_with_the_number_of_its_line(capsys):
    many = report(many=True, wait=True)
    many.add_invalid_line(4, Undecodable("malformed", "The body is not JSON."))
    many.add_outcome(command(3), message("thing.Created", {}))
    many.add_outcome(command(5), failure("It could not be applied."))
    many.add_confirm(command(9), False)
    told = capsys.readouterr()
    assert told.out == ""
    assert [line.partition(": ")[0] for line in told.err.splitlines()] == [
        "line 4",
        "line 5",
        "line 9",
    ]
    assert "CommandFailed failed: It could not be applied." in told.err
    assert many.failure_count == 3


def test_at_the_end_it_is_told_how_many_there_were_beside_what_programs_read(capsys):
    many = report(many=True, wait=True)
    many.add_confirm(sent := command(), True)
    many.add_outcome(sent, failure())
    capsys.readouterr()
    many.print_totals()
    assert capsys.readouterr() == ("", "1 sent, 1 CommandFailed.\n")


def test_as_json_every_one_is_told(capsys):
    many = report(many=True, wait=True, as_json=True)
    many.add_outcome(command(1), message("thing.Created", {}))
    many.add_outcome(command(2), failure())
    told = [json.loads(line) for line in capsys.readouterr().out.splitlines()]
    assert [(item["line"], item["outcome"]["type"]) for item in told] == [
        (1, "thing.Created"),
        (2, "CommandFailed"),
    ]
    assert many.failure_count == 1


def test_who_gives_up_is_told_of_how_many_nothing_is_known(capsys):
    many = report(many=True, wait=True)
    many.add_timeout(2, 2.5)
    assert "No outcome within 2.5 s for 2 commands." in capsys.readouterr().err
    assert many.failure_count == 2


def test_what_others_wrote_is_told_harmlessly_in_one_line(capsys):
    many = report(many=True, wait=True)
    many.add_outcome(command(), failure("[red]\x1b[2J\n" + "x" * 300))
    told = capsys.readouterr().err
    assert told.startswith("line 1: CommandFailed failed: [red]\\x1b[2J\\x0ax")
    assert told.count("\n") == 1
