"""The attributes that the console's templates read from classes of other packages exist.

No type checker sees templates, and the other tests do not render every branch of them.
"""

from typing import get_type_hints

import pytest

from persistence.dead_letters.grouping import DeadLetterGroup
from persistence.dead_letters.store import DeadLetterView
from persistence.operations.audit import AuditEntry
from persistence.operations.replays import Operation
from persistence.operations.status import WorkStatus
from persistence.processes.reports import ProcessStatus
from persistence.processes.states import StatePeriod
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.lock_waits import LockBlockedWaitList
from persistence.waiting.reports.reader import WaitingCommandView
from worker.console.templating import JINJA_ENVIRONMENT
from worker.operations.processes import HandoverIncident

ATTRIBUTES_BY_CLASS = {
    AuditEntry: "id action parameters actor os_user at",
    DeadLetterView: "id",
    DeadLetterGroup: "id count kind type reason first_at last_at trend on_hold hold owner note",
    HandoverIncident: "kind page what reason at",
    LockBlockedWaitList: "aggregate_id aggregate_type commands since",
    Operation: "id state selection reason actor began_at asked sent applied rejected failed_again"
    " waiting skipped cancelled",
    ProcessStatus: "name role state is_active held trouble",
    StatePeriod: "what",
    WaitingCommandGroup: "id commands follow_ups type error reason since",
    WaitingCommandView: "id error reason attempt since due_at",
    WorkStatus: "outbox oldest_event retries overdue dead_letters alerting new_letters"
    " newest_dead_letter failing locked processes",
}


@pytest.mark.parametrize("cls", ATTRIBUTES_BY_CLASS, ids=lambda cls: cls.__name__)
def test_a_class_has_the_attributes_that_templates_read(cls):
    available = {*dir(cls), *get_type_hints(cls)}
    assert set(ATTRIBUTES_BY_CLASS[cls].split()) - available == set()


@pytest.mark.parametrize("name", JINJA_ENVIRONMENT.list_templates())
def test_a_template_compiles(name):
    JINJA_ENVIRONMENT.get_template(name)
