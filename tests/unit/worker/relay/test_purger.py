"""When old commands are forgotten, and when that waits."""

from typing import Any

import pytest
from structlog.testing import capture_logs

from persistence.engine.errors import StatementRefused
from persistence.engine.purge_rules import PurgeRule
from persistence.inbox.purge import (
    FURTHER_SUBJECT_PURGE_RULE,
    INBOX_PURGE_RULE,
    WrongClockSuspicion,
)
from persistence.operations.audit import AUDIT_PURGE_RULE
from persistence.operations.retention import DEAD_LETTER_PURGE_RULE
from persistence.processes.reports import PROCESS_STATUS_PURGE_RULE
from tests.support.component import settings
from worker.relay import purger as module
from worker.relay.purger import (
    PURGE_INTERVAL_SECONDS,
    PURGE_RETRY_SECONDS,
    Purger,
    retention_days_by_table,
)

PASSING = WrongClockSuspicion("most is old", is_temporary=True)
LASTING = WrongClockSuspicion("two clocks", is_temporary=False)


class Session:
    """A relay's session that doubts, or not."""

    def __init__(
        self, doubt: WrongClockSuspicion | None = None, purges: int = 3, fails: object = None
    ) -> None:
        self.doubt = doubt
        self.purges = purges
        self.purged = 0
        self.ended: list[tuple[PurgeRule, float]] = []
        self.left: list[int] = []
        self.fails = fails
        self.closed = 0

    def close(self) -> None:
        self.closed += 1

    def check_clock_before_purge(self, days: float) -> WrongClockSuspicion | None:
        return self.doubt

    def purge(self, ending: PurgeRule, days: float) -> int:
        if ending is INBOX_PURGE_RULE:
            self.purged += self.purges
            return self.purges
        self.ended.append((ending, days))
        if ending is self.fails:
            raise StatementRefused("no right")
        return self.left.pop() if self.left else 0


@pytest.fixture
def later(monkeypatch: pytest.MonkeyPatch) -> Any:
    passed = [0.0]
    monkeypatch.setattr(module, "monotonic", lambda: passed[0])

    def later(seconds: float) -> None:
        passed[0] += seconds

    return later


@pytest.mark.parametrize(
    ("purges", "wait"),
    [(INBOX_PURGE_RULE.limit, 0), (INBOX_PURGE_RULE.limit - 1, PURGE_INTERVAL_SECONDS)],
)
def test_after_a_full_batch_the_next_one_follows_at_once(purges, wait):
    assert Purger(lambda: None, 30, {}).purge(Session(purges=purges)) == wait


@pytest.mark.parametrize("doubt", [PASSING, LASTING])
def test_in_doubt_nothing_is_forgotten_and_it_is_said_once(later, doubt):
    session, purger = Session(doubt), Purger(lambda: None, 30, {})
    with capture_logs() as logs:
        for _ in range(59):
            assert purger.purge(session) == PURGE_INTERVAL_SECONDS
            later(PURGE_INTERVAL_SECONDS)
    assert session.purged == 0
    assert [(log["log_level"], log["reason"]) for log in logs] == [("error", doubt.reason)]


def test_a_doubt_that_passes_is_over_after_an_hour_until_all_is_forgotten(later):
    session, purger = (
        Session(PASSING, purges=INBOX_PURGE_RULE.limit),
        Purger(lambda: None, 30, {}),
    )
    purger.purge(session)
    later(PURGE_RETRY_SECONDS + 1)
    with capture_logs() as logs:
        assert [purger.purge(session), purger.purge(session)] == [0, 0]
    assert (session.purged, logs) == (2 * INBOX_PURGE_RULE.limit, [])


def test_a_doubt_that_lasts_is_said_once_an_hour(later):
    session, purger = Session(LASTING), Purger(lambda: None, 30, {})
    with capture_logs() as logs:
        for _ in range(3):
            purger.purge(session)
            later(PURGE_RETRY_SECONDS + 1)
    assert (session.purged, len(logs)) == (0, 3)


def test_a_doubt_that_has_gone_is_a_new_one_when_it_comes_again(later):
    session, purger = Session(PASSING), Purger(lambda: None, 30, {})
    purger.purge(session)
    session.doubt = None
    purger.purge(session)
    later(PURGE_RETRY_SECONDS + 1)
    session.doubt, purged = PASSING, session.purged
    purger.purge(session)
    assert session.purged == purged


def test_what_has_no_setting_is_kept_for_ever():
    assert retention_days_by_table(settings()) == {
        FURTHER_SUBJECT_PURGE_RULE: settings().inbox_retention_days,
        PROCESS_STATUS_PURGE_RULE: 7,  # which is none of people's data
    }


def test_letters_and_what_people_have_done_end_by_settings_of_their_own():
    always = retention_days_by_table(settings())
    assert retention_days_by_table(settings(dead_letter_retention_days=90)) == always | {
        DEAD_LETTER_PURGE_RULE: 90
    }
    of_people = retention_days_by_table(settings(audit_retention_days=365))
    assert list(of_people.values()).count(365) == 3
    assert DEAD_LETTER_PURGE_RULE not in of_people


def test_other_things_end_with_the_commands_and_in_doubt_they_stay(later):
    session, others = Session(LASTING), Session()
    purger = Purger(lambda: others, 30, {DEAD_LETTER_PURGE_RULE: 90})
    purger.purge(session)
    assert others.ended == []
    session.doubt, others.left = None, [0, DEAD_LETTER_PURGE_RULE.limit]
    assert [purger.purge(session), others.closed] == [0, 0]
    assert [purger.purge(session), others.closed] == [PURGE_INTERVAL_SECONDS, 1]
    assert others.ended == [(DEAD_LETTER_PURGE_RULE, 90)] * 2


def test_what_fails_rests_for_an_hour_and_keeps_nothing_else_from_its_turn(later):
    sessions: list[Session] = []

    def open_session() -> Session:
        sessions.append(Session(fails=DEAD_LETTER_PURGE_RULE))
        return sessions[-1]

    session = Session(purges=INBOX_PURGE_RULE.limit)
    purger = Purger(open_session, 30, {DEAD_LETTER_PURGE_RULE: 90, AUDIT_PURGE_RULE: 365})
    with capture_logs() as logs:
        for _ in range(5):
            assert purger.purge(session) == 0
        later(PURGE_INTERVAL_SECONDS)
        purger.purge(session)
        later(PURGE_RETRY_SECONDS)
        purger.purge(session)
    assert session.purged == 7 * INBOX_PURGE_RULE.limit
    ended = [ending for each in sessions for ending, _ in each.ended]
    assert ended == [
        DEAD_LETTER_PURGE_RULE,
        AUDIT_PURGE_RULE,
        AUDIT_PURGE_RULE,
        DEAD_LETTER_PURGE_RULE,
    ]
    assert all(each.closed == 1 for each in sessions)
    assert [(log["table"], log["reason"]) for log in logs] == [
        ("dead_letters", "StatementRefused: no right")
    ] * 2
