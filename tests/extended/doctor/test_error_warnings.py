"""A finding quotes an error whole, on one line and without secrets."""

import pytest

from worker.operations.doctor.findings import BACKLOG_CHECK_SUBJECT

PLACE = " (at shop/order.py:12 in pay)"


@pytest.mark.parametrize(
    ("error", "quoted"),
    [
        (
            r"Server error 503\x0aFor more information, see",
            "Server error 503 For more information, see",
        ),
        ("x" * 200 + PLACE, "x" * 200 + PLACE),
        ("Refused\n  amqp://me:s3cret@host.", "Refused amqp://me:***@host"),
        ("KeyError: 0" + PLACE, "KeyError: 0" + PLACE),
    ],
)
def test_the_quoted_error(error, quoted):
    warning = BACKLOG_CHECK_SUBJECT.warning("commands-failing", "Failed.", "")
    finding = warning.with_error("Error", error)
    assert finding.facts == f"Error: {quoted}."
    assert finding.redacted().sentence == "Failed."
