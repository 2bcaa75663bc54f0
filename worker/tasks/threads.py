"""The places of a `TaskHandler` class, which are threads."""

from collections.abc import Callable
from queue import SimpleQueue
from threading import Thread
from types import FrameType

from worker.definition.task_handler import TaskHandlerClass
from worker.tasks.attempt import AttemptRunner
from worker.tasks.pool import HandOver, Place, Report, RunningAttempt, TaskPool
from worker.tasks.stacks import frames_of_thread


class ThreadPool(TaskPool):
    """Runs the tasks of a class in threads. `create_runner` is called once in each of them."""

    def __init__(
        self,
        handler: TaskHandlerClass,
        on_finish: Callable[[], None],
        create_runner: Callable[[], AttemptRunner],
    ) -> None:
        super().__init__(handler, on_finish)
        self._create_runner = create_runner

    def _create_place(self, hand_over: HandOver) -> Place:
        name = f"{self.name}-{self.busy_places + 1}"
        return _TaskThread(name, self._create_runner, hand_over)


class _TaskThread:
    """A thread that runs one attempt after another, with a runner of its own."""

    def __init__(
        self, name: str, create_runner: Callable[[], AttemptRunner], hand_over: HandOver
    ) -> None:
        self._create_runner = create_runner
        self._hand_over = hand_over
        self._attempts = SimpleQueue[RunningAttempt]()
        self._thread = Thread(target=self._run_forever, name=name, daemon=True)
        self._thread.start()

    def give(self, attempt: RunningAttempt) -> None:
        self._attempts.put(attempt)

    def overdue_at(self, attempt: RunningAttempt) -> float:
        return attempt.times_out_at

    def frames(self) -> list[FrameType]:
        return frames_of_thread(self._thread)

    def _run_forever(self) -> None:
        runner = self._create_runner()
        while True:
            attempt = self._attempts.get()
            self._hand_over(Report(attempt, runner.run(attempt.task)))
