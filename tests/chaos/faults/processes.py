"""Faults of the component's processes: kills, freezes, deployments and hanging handlers."""

import random
import signal
from collections.abc import Callable, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from time import monotonic

from tests.chaos.scene import CONSUMERS, HEARTBEAT, OF_OTHER_RELEASE, RELAYS, Scene
from tests.chaos.worker import SLOW_MARK
from tests.support.health import get
from tests.support.kill_points import CONSUMER_POINTS, RELAY_POINTS
from tests.support.waiting import hold, wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tooling.dev.ports import find_free_port

DROPPED = "log_lines_dropped"  # the metric's name, without prefix and suffix


def kill_a_consumer(scene: Scene) -> None:
    _kill(scene, random.choice(CONSUMERS))


def kill_the_working_consumer(scene: Scene) -> None:
    _kill(scene, scene.working_consumer())


def kill_a_relay(scene: Scene) -> None:
    _kill(scene, random.choice(RELAYS))


def kill_everything(scene: Scene) -> None:
    _kill(scene, *scene.processes)


def drain_the_working_consumer(scene: Scene) -> None:
    role = scene.working_consumer()
    process = scene.processes[role]
    process.signal(signal.SIGTERM)  # twice, as by a process group and by its supervisor
    assert process.stop(30) == 0, process.log()
    scene.start(role)


def replace_the_consumers(scene: Scene) -> None:
    deploy(scene, CONSUMERS)


def deploy(scene: Scene, roles: Sequence[str]) -> None:
    """Replace these processes as a rolling update does: a new one starts, then the old stops."""
    for role in roles:
        old = scene.processes[role]
        _wait_until_alive(scene, role)  # before it has its signal handler, a signal just ends it
        scene.ports[role] = find_free_port()
        scene.start(role)
        _wait_until_alive(scene, role)
        assert old.stop() == 0, old.log()


def roll_back_and_forward(scene: Scene) -> None:
    """Let the other release do all the work, and then ours: each finds the other's wait lists."""
    ours = [role for role in scene.processes if role not in OF_OTHER_RELEASE]
    for stopped in (ours, OF_OTHER_RELEASE):
        wait_for(lambda: scene.system.count("retries", "line IS NOT NULL"), "a wait list", 60)
        scene.kill(*stopped)
        scene.working_consumer([role for role in CONSUMERS if role not in stopped])
        heard = scene.subscriber.distinct()
        wait_for(lambda heard=heard: scene.subscriber.distinct() > heard + 200, "its events", 60)
        for role in stopped:
            scene.start(role)


def _wait_until_alive(scene: Scene, role: str) -> None:
    wait_for(lambda: get(scene.ports[role], "/livez")[0] == 200, f"{role} to be there")


def freeze_the_working_consumer(scene: Scene) -> None:
    """It stands still with what it has taken, and its session stays open meanwhile."""
    for _ in range(3):
        role = scene.working_consumer()
        with scene.frozen(role):
            frozen_at = monotonic()
            scene.working_consumer([other for other in CONSUMERS if other != role], seconds=240)
            # Its lock would have lasted longer, so a quick successor shows that it stood by.
            was_active = monotonic() - frozen_at > HEARTBEAT
            before = scene.signs()
        if was_active:
            break
    assert was_active, "only consumers that stood by were frozen"
    wait_for(lambda: scene.signs() > before, "the frozen one to notice", 60)


def freeze_the_relay(scene: Scene) -> None:
    """The relay that works stands still, and its session with the lock stays open meanwhile."""
    leader, other = RELAYS
    scene.kill(other)
    heard = scene.subscriber.distinct()
    wait_for(lambda: scene.subscriber.distinct() > heard + 20, "events of the one relay", 60)
    scene.start(other)
    with scene.frozen(leader):
        scene.processes[other].wait_for_log('"relaying"', 120)


def write_logs_nowhere(scene: Scene) -> None:
    """A disk that is full of logs: every line is refused."""
    scene.kill(*CONSUMERS)  # who stands by has little to say
    role, *others = CONSUMERS
    process = scene.start(role, output=Path("/dev/full"), LOG_LEVEL="debug")
    wait_for(lambda: _dropped_lines(scene, role) > 10, "lines that could not be written", 60)
    assert process.code is None
    for other in others:
        scene.start(other)
    _kill(scene, role)


def slow_handlers(scene: Scene) -> None:
    """Each command takes twenty milliseconds more than it did."""
    with TemporaryDirectory() as folder:
        mark = Path(folder) / "mark"
        scene.kill(*CONSUMERS)
        for role in CONSUMERS:
            scene.start(role, **{SLOW_MARK: str(mark)})
        wait_for(mark.exists, "a slow handler", 60)
        hold(3)
        _kill(scene, *CONSUMERS)  # before the folder goes, in which they write


def let_a_handler_hang(scene: Scene) -> None:
    hanging = {"HANG_AT": str(random.randint(1, 100))}
    role = _put_to_work(scene, CONSUMERS, "tests.support.hanging", **hanging)
    process = scene.processes[role]
    assert process.wait(60) == HUNG_EXIT_CODE, process.log()
    scene.start(role)


def _put_to_work(scene: Scene, roles: Sequence[str], module: str, **settings: str) -> str:
    """Start all consumers or relays anew, the one that runs this module first; return its role.

    The others stand by, and go on when it ends.
    """
    first, *others = random.sample(roles, len(roles))
    scene.kill(*roles)
    works = '"consuming"' if roles is CONSUMERS else '"relaying"'
    scene.start(first, module, **settings).wait_for_log(works)
    for other in others:
        scene.start(other)
    return first


def _aimed(point: str) -> Callable[[Scene], None]:
    def kill(scene: Scene) -> None:
        with TemporaryDirectory() as folder:
            mark = Path(folder) / "mark"
            role = _put_to_work(
                scene,
                RELAYS if point in RELAY_POINTS else CONSUMERS,
                "tests.support.kill_points",
                KILL_POINT=point,
                KILL_AT=str(random.randint(1, 5)),
                KILL_MARK=str(mark),
            )
            scene.killed(role, seconds=60)
            assert mark.read_text() == point
        scene.start(role)

    kill.__name__ = f"kill {point}"
    return kill


AIMED = [_aimed(point) for point in (*CONSUMER_POINTS, *RELAY_POINTS)]


def _dropped_lines(scene: Scene, role: str) -> float:
    _, text = get(scene.ports[role], "/metrics")
    lines = (line.split() for line in text.splitlines() if DROPPED in line.split("{")[0])
    return sum(float(words[-1]) for words in lines if words[0] != "#")


def _kill(scene: Scene, *roles: str) -> None:
    scene.kill(*roles)
    for role in roles:
        scene.start(role)
