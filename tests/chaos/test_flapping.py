"""The short version of `make chaos ARGS=--flapping`."""

from tests.chaos.flapping import Plan, run


def test_a_database_that_comes_and_goes_makes_no_consumer_give_its_messages_back(amqp_url):
    outcome = run(Plan(with_commits=2, without_commits=4), amqp_url, lambda _: None)
    assert outcome.report.problems == []
    assert outcome.give_backs == 0
