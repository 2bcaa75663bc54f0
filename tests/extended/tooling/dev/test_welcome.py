"""What `worker dev` says to who starts it."""

import os

import pytest

from tests.sample.things import AGGREGATES
from worker.tooling.dev.welcome import example_shell_lines


@pytest.mark.usefixtures("unset")
def test_lines_to_copy_show_no_password_that_somebody_has_set(monkeypatch):
    monkeypatch.setenv("AMQP_URL", "amqp://app:geheim@broker/%2F")
    monkeypatch.setenv("DATABASE_URL_FILE", "/run/secrets/database-url")
    lines = [*example_shell_lines(os.environ)]
    assert "export AMQP_URL=…  # same value as in this terminal" in lines
    assert "export DATABASE_URL_FILE=/run/secrets/database-url" in lines
    assert "geheim" not in "".join(lines)


@pytest.mark.usefixtures("unset")
def test_another_terminal_gets_the_same_aggregates():
    assert "export AGGREGATES=shop" in example_shell_lines({"AGGREGATES": "shop"})


@pytest.mark.usefixtures("unset")
def test_the_password_of_a_broker_of_this_start_is_shown():
    url = "amqp://component:throwaway@127.0.0.1:1234/%2F"
    assert f"export AMQP_URL={url}" in example_shell_lines({"AMQP_URL": url})


def test_every_command_of_the_first_aggregate_can_be_tried():
    lines = [line.partition(" -m worker ")[2] for line in example_shell_lines({}, *AGGREGATES)]
    assert "send thing.Create --wait" in lines
    assert "send thing.UpdateValue thing_id=… value=… --wait" in lines


def test_an_aggregate_is_shown_by_its_type_which_is_needed_where_there_are_several():
    assert any(line.endswith(" show thing ID") for line in example_shell_lines({}, *AGGREGATES))


def test_another_terminal_asks_the_management_api_of_the_same_broker():
    url = "http://127.0.0.1:1235"
    assert f"export MANAGEMENT_URL={url}" in example_shell_lines({"MANAGEMENT_URL": url})


def test_who_has_no_aggregate_is_told_how_to_begin_one():
    (line,) = example_shell_lines({})
    assert line.endswith("new aggregate order")
