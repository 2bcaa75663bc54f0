"""The `after_commit` hooks of a command's sessions are called after the real commit."""

from collections import Counter, defaultdict, deque
from functools import partial

import pytest
from sqlalchemy import event
from structlog.testing import capture_logs

from tests.support.callbacks import Account, Posting
from tests.unit.persistence.held.bodies import RAISE_BALANCE, post, reject_second, remark
from tests.unit.persistence.held.judge import DRIVERS, NAMES, on, remarks

KINDS = ("psycopg2-scoped", "sqlite-maker")


def backlog_of(body):
    return [(body, name) for name in NAMES]


@on(*KINDS)
def test_a_job_starts_once_when_its_row_exists_and_before_the_next_command(judge, listen):
    def start_job(session):
        judge.app.heard.append(judge.consumer.balances()[0])

    listen(judge.app.source, "after_commit", start_job)

    def body(call):
        call.session.execute(RAISE_BALANCE)
        reject_second(call)
        call.heard.append(call.name)

    assert judge.compare(body).heard == ["first", 11, "third", 12]


@on(*KINDS)
def test_hooks_are_called_in_the_order_of_their_commits(judge, listen):
    heard = judge.app.heard
    listen(judge.app.source, "after_commit", lambda session: heard.append(session.info["name"]))

    def body(call):
        call.session.info["name"] = "own"
        call.session.execute(RAISE_BALANCE)
        event.listen(call.session, "after_commit", lambda _: heard.append("late"))
        call.session.commit()
        maker = getattr(call.app.source, "session_factory", call.app.source)
        with maker(info={"name": "helper"}) as helper, helper.begin():
            helper.execute(RAISE_BALANCE)

    assert judge.compare(body, ["first"]).heard == ["own", "late", "helper", "own", "late"]


@on(*KINDS)
def test_a_hook_may_be_added_for_one_commit_or_be_removed(judge):
    def body(call):
        def removed(session):
            call.heard.append("removed")

        event.listen(call.session, "after_commit", lambda _: call.heard.append("once"), once=True)
        event.listen(call.session, "after_commit", removed)
        call.session.execute(RAISE_BALANCE)
        call.session.commit()
        event.remove(call.session, "after_commit", removed)
        call.session.execute(RAISE_BALANCE)

    assert judge.compare(body, ["first"]).heard == ["once", "removed"]


@on(*KINDS)
def test_a_hook_of_a_helper_may_be_added_for_one_commit(judge):
    def body(call):
        def hook(session):
            call.heard.append(call.name)

        with call.new_session() as helper:
            event.listen(helper, "after_commit", hook, once=True)
            for _ in range(2):
                helper.execute(RAISE_BALANCE)
                helper.commit()

    assert judge.compare(body).heard == list(NAMES)


@on(*KINDS)
def test_a_hook_reads_the_objects_of_its_commit(judge):
    def body(call):
        with call.new_session() as helper:
            posting = Posting(account_id=1, note=call.name)
            event.listen(
                helper, "after_commit", lambda _: call.heard.append((posting.id, posting.note))
            )
            helper.add(posting)
            helper.commit()
        account = call.session.get(Account, 1)
        event.listen(call.session, "after_commit", lambda _: call.heard.append(account.balance))
        account.balance += 1
        call.session.commit()
        account.balance += 1

    assert judge.compare(body, ["first"]).heard == [(1, "first"), 11, 12]


@on(*KINDS)
def test_a_hook_may_write_by_a_new_session(judge):
    def body(call):
        def write(session):
            with call.new_session() as helper, helper.begin():
                remark(helper, call.name)

        event.listen(call.session, "after_commit", write)
        call.session.execute(RAISE_BALANCE)

    assert remarks(judge.compare(body)) == sorted(NAMES)


@on(*KINDS)
def test_the_error_of_a_hook_is_logged_and_stops_nothing(judge):
    def body(call):
        event.listen(call.session, "after_commit", lambda _: 1 // 0)
        event.listen(call.session, "after_commit", lambda _: call.heard.append(call.name))
        call.session.execute(RAISE_BALANCE)

    with capture_logs() as lines:
        outcome = judge.run_as_service(backlog_of(body))
    assert (outcome.statuses, outcome.heard) == (["applied"] * 3, list(NAMES))
    errors = [line["error"] for line in lines if "hook has failed" in line["event"]]
    assert errors == ["ZeroDivisionError"] * 3


@on(*DRIVERS)
def test_hooks_that_collect_jobs_until_a_commit_or_a_rollback_work_or_are_refused(judge, listen):
    def start_jobs(session):
        judge.app.heard.extend(session.info.pop("jobs", []))

    listen(judge.app.source, "after_commit", start_jobs)
    listen(judge.app.source, "after_rollback", lambda session: session.info.pop("jobs", None))

    def ending_by(*ends):
        def body(call):
            for end in ends:
                post(call.session, f"{call.name} {end}")
                call.session.flush()
                call.session.info.setdefault("jobs", []).append(end)
                getattr(call.session, end)()

        return body

    assert judge.compare(ending_by("rollback", "commit")).heard == ["commit"] * 3
    assert "Take a new session" in judge.refusal_of(ending_by("commit", "rollback"))


def overwritten_before_each_commit(call, listen):
    def collect(session):
        session.changes = [each.note for each in session.new]

    def send(session):
        call.heard.extend(session.changes)
        session.changes = None

    listen("before_commit", collect)
    listen("after_commit", send)
    return lambda note: None


def cleared_when_the_transaction_ends(call, listen):
    listen("after_commit", lambda it: call.heard.extend(it.info.get("mails", [])))
    listen("after_transaction_end", lambda it, ended: ended.parent or it.info.pop("mails", None))
    return lambda note: call.session.info.setdefault("mails", []).append(note)


def emptied_when_the_transaction_ends(call, listen):
    call.session.info["mails"] = mails = set()
    listen("after_commit", lambda it: call.heard.extend(sorted(it.info["mails"])))
    listen("after_transaction_end", lambda it, ended: ended.parent or mails.clear())
    return mails.add


def taken_by_the_hook(call, listen):
    listen("after_commit", lambda it: call.heard.append(it.info.pop("mails", [])))
    return lambda note: call.session.info.setdefault("mails", []).append(note)


def emptied_by_the_hook_outside_savepoints(call, listen):
    def send(session):
        if not session.in_nested_transaction():
            call.heard.append(dict(mails))
            session.info["mails"].clear()

    call.session.info["mails"] = mails = {}
    listen("after_commit", send)
    return lambda note: mails.update({note: 1})


@on(*KINDS)
def test_a_hook_finds_the_notes_of_its_own_commit(judge):
    def with_notes(prepare, commit_count):
        def body(call):
            keep = prepare(call, partial(event.listen, call.session))
            for number in range(commit_count):
                with call.session.begin_nested():
                    call.session.execute(RAISE_BALANCE)
                post(call.session, f"{call.name} {number}")
                keep(f"{call.name} {number}")
                call.session.commit()
            post(call.session, call.name)
            keep(call.name)

        body.__name__ = f"{prepare.__name__}, {commit_count}"
        return body

    ways = [
        overwritten_before_each_commit,
        cleared_when_the_transaction_ends,
        emptied_when_the_transaction_ends,
        taken_by_the_hook,
        emptied_by_the_hook_outside_savepoints,
    ]
    judge.compare_each([with_notes(way, count) for way in ways for count in (0, 2)])


@on(*KINDS)
def test_a_hook_does_not_find_the_notes_of_later_work_that_is_dropped(judge):
    def body(call):
        with call.new_session() as helper:
            event.listen(helper, "after_commit", lambda it: call.heard.extend(it.info.pop("mails")))
            helper.info["mails"] = [call.name]
            helper.execute(RAISE_BALANCE)
            helper.commit()
            helper.info.setdefault("mails", []).append("dropped")

    assert judge.compare(body).heard == list(NAMES)


@on("sqlite-maker")
def test_a_shared_cache_keeps_the_changes_of_the_code_and_of_hooks(judge):
    cache = {"stale": 0, "evicted": 0}

    def body(call):
        postings = call.session.get(Account, 1).postings
        with call.new_session(info={"cache": cache, "postings": postings}) as helper:
            event.listen(helper, "after_commit", lambda it: it.info["cache"].pop("evicted"))
            helper.execute(RAISE_BALANCE)
            helper.commit()
        del cache["stale"]
        cache["new"] = 1

    assert judge.run_as_service([(body, "first")]).statuses == ["applied"]
    assert cache == {"new": 1}


@pytest.mark.parametrize(("nothing", "one"), [([], ["mail"]), (0, 1)])
@on("sqlite-maker")
def test_a_note_that_builds_on_that_of_an_earlier_commit_is_refused(judge, nothing, one):
    def body(call):
        info = call.session.info
        event.listen(call.session, "after_commit", lambda _: call.heard.append(info.pop("due")))
        for _ in range(2):
            info["due"] = info.get("due", nothing) + one
            call.session.commit()

    assert "Append to one list" in judge.refusal_of(body)


@pytest.mark.parametrize(
    ("create", "add"),
    [
        (Counter, lambda due: due.update(["mail"])),
        (lambda: [[]], lambda due: due[0].append("mail")),
        (deque, lambda due: due.append("mail")),
        (dict, lambda due: due.update(mails=due.get("mails", 0) + 1)),
        (dict, lambda due: due.update(ids={*due.get("ids", ()), len(due)})),
    ],
)
@on("sqlite-maker")
def test_a_note_whose_changes_cannot_be_made_again_is_refused(judge, create, add):
    def body(call):
        info = call.session.info
        event.listen(call.session, "after_commit", lambda _: call.heard.append(info.pop("due", 0)))
        for _ in range(2 if call.name == "first" else 1):
            add(info.setdefault("due", create()))
            call.session.commit()

    assert "Append to one list" in judge.refusal_of(body)
    assert judge.compare(body, ["second"]).statuses == ["applied"]


@on("sqlite-maker")
def test_a_session_may_need_an_explicit_begin(judge):
    def body(handler):
        with handler.session.begin():
            handler.session.execute(RAISE_BALANCE)

    judge.app.source.configure(autobegin=False)
    assert (judge.consumer.run(body), judge.consumer.balances()) == (["applied"], [11, 10])


@on("psycopg2-scoped", "sqlite-scoped")
def test_the_code_shares_its_session_with_a_scoped_session(judge):
    scoped = judge.app.source
    scoped.get(Account, 1)  # as the application may do at its start
    sessions = []

    def body(call):
        sessions.append(scoped())
        scoped.get(Account, 1).balance += 1
        return scoped() is call.session

    assert judge.run_as_service(backlog_of(body)).results == [True] * 3
    assert judge.consumer.balances() == [13, 10]
    assert len(set(sessions)) == 3
    assert not scoped.registry.has()


@pytest.mark.parametrize("take", [dict.pop, dict.get])
@on("sqlite-maker")
def test_a_hook_finds_nested_notes_as_of_its_commit(judge, take):
    def report(call, session):
        by_kind = take(session.info, "due", {})
        call.heard.append({kind: list(names) for kind, names in by_kind.items()})
        by_kind.clear()

    def body(call):
        event.listen(call.session, "after_commit", partial(report, call))
        for number, kind in enumerate(["mail", "mail", "letter"]):
            call.session.info.setdefault("due", defaultdict(list))[kind].append(number)
            call.session.commit()

    heard = judge.compare(body, ["first"]).heard
    assert heard[:3] == [{"mail": [0]}, {"mail": [1]}, {"letter": [2]}]


@on("sqlite-maker")
def test_notes_for_a_hook_that_is_used_up_are_refused(judge):
    def body(call):
        def report(session):
            call.heard.extend(session.info.pop("jobs"))

        for number in range(2 if call.name == "first" else 1):
            if "jobs" not in call.session.info:
                event.listen(call.session, "after_commit", report, once=True)
            call.session.info.setdefault("jobs", []).append(number)
            call.session.commit()

    assert "without `once`" in judge.refusal_of(body)
    assert judge.compare(body, ["second"]).heard == [0]
