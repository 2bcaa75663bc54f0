"""Finds the obstacles of a replay, such as a missing consumer or exchange."""

from collections.abc import Sequence

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.operations.replays import read_awaited, replayed_task_types
from persistence.outbox.publications import Obstacle, read_oldest_publications
from persistence.outbox.replayed import read_exchanges
from persistence.processes.reports import ROLE_CONSUMER, ROLE_RELAY, ProcessStatus, list_processes
from persistence.processes.states import ProcessState
from worker.component import Component
from worker.operations.tasks import why_tasks_cannot_run
from worker.runtime.release import release

_COMMAND_BY_ROLE = {ROLE_CONSUMER: "consume", ROLE_RELAY: "relay"}
_TEXT_BY_OBSTACLE: dict[str | None, str] = {
    Obstacle.MISSING: "The exchange {!r} is missing.",
    Obstacle.FORBIDDEN: "The relay may not publish to the exchange {!r}.",
    Obstacle.REFUSED: "A queue of the exchange {!r} refuses publications.",
}


def find_replay_obstacle(database: Database, component_name: str, operation_id: int) -> str | None:
    """Return the reason why a replay makes no progress; None if no reason is known."""
    scope = (database, component_name)
    awaited = read_awaited(database, operation_id)
    if not (awaited.command_count or awaited.message_count):
        return None
    processes = list_processes(*scope)
    obstacles = []
    if awaited.command_count:
        task_types = replayed_task_types(*scope, operation_id)
        task_obstacle = why_tasks_cannot_run(*scope, task_types)
        obstacles.append(task_obstacle or _why_role_cannot_work(processes, ROLE_CONSUMER))
    if awaited.message_count:
        obstacles.append(_why_role_cannot_work(processes, ROLE_RELAY))
        obstacles.append(describe_blocked_exchanges(*scope, operation_id))
    return " ".join(filter(None, obstacles)) or None


def can_follow_messages(component: Component) -> bool:
    """Tell whether the running relays have our release. Another may not report a new failure."""
    processes = list_processes(component.database, component.settings.component_name)
    return all(relay.release == release() for relay in _running(processes, ROLE_RELAY))


def why_relay_cannot_work(component: Component) -> str | None:
    """Return why no relay publishes anything; None if one does."""
    processes = list_processes(component.database, component.settings.component_name)
    return _why_role_cannot_work(processes, ROLE_RELAY)


def _running(processes: Sequence[ProcessStatus], role: str) -> list[ProcessStatus]:
    running_states = (ProcessState.ACTIVE, ProcessState.STANDBY)
    return [each for each in processes if each.role == role and each.state in running_states]


def _why_role_cannot_work(processes: Sequence[ProcessStatus], role: str) -> str | None:
    running = _running(processes, role)
    if not running:
        return f"No {role} is running. Start `{cli_program_name()} {_COMMAND_BY_ROLE[role]}`."
    responsible = [each for each in running if each.is_active] or running
    troubles = [trouble for each in responsible if (trouble := each.trouble)]
    if len(troubles) < len(responsible):
        return None
    return f"The {role} is {troubles[0].label}."


def describe_blocked_exchanges(
    database: Database, component_name: str, operation_id: int
) -> str | None:
    """Return why the exchanges of a replay's unsent publications take none; None if they do."""
    publication_ids = read_awaited(database, operation_id).publication_ids
    if not publication_ids:
        return None
    exchanges = read_exchanges(database, publication_ids)
    sentences = [
        _TEXT_BY_OBSTACLE[oldest.obstacle].format(oldest.exchange)
        for oldest in read_oldest_publications(database, component_name)
        if oldest.exchange in exchanges and oldest.obstacle in _TEXT_BY_OBSTACLE
    ]
    return " ".join(sentences) or None
