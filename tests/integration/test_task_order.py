"""Tasks with equal keys run one at a time, in the order of their commits."""

from tests.support.jobs import Jobs, in_turn


def test_a_task_holds_its_key_until_it_has_succeeded_or_is_a_dead_letter(either_system):
    jobs = Jobs(either_system)
    jobs.plan("a1 fail wait+ok", "A2 fail ok", "b1", "_1")
    jobs.plan("a3 reject", "a4 add:a6", "a5")
    for _ in range(2):
        jobs.start()
    for entry in ("b1 end", "_1 end"):
        jobs.wait_for(entry)
    jobs.wait_for("a1 begin", times=2)
    jobs.open_gate("a1", 2)
    jobs.wait_until_done()

    journal = jobs.journal("a")
    journal.remove("a3 given up")
    assert journal == in_turn("a1", "a1", "A2", "A2", "a3", "a4", "a5", "a6")
