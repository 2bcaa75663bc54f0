"""A finding quotes an error whole, on one line and without secrets."""

import pytest

from worker.operations.doctor.findings import build_warning_with_error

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
    finding = build_warning_with_error(
        "commands-failing",
        summary="Failed.",
        error_label="Error",
        error=error,
        remedy="",
        page="",
        affected_commands=1,
    )
    assert finding.facts == f"Error: {quoted}."
    assert finding.redacted().sentence == "Failed."
