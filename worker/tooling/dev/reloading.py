"""Runs the worker and the console, and restarts them when a Python file is saved."""

import signal
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import ProxyHandler, build_opener

from rich.console import RenderableType
from rich.text import Text
from watchfiles import PythonFilter, watch

from persistence.config.project import cli_program_name, project_package_name
from persistence.engine.errors import PersistenceError
from persistence.schema.history import applied_revisions
from worker.settings import read_settings
from worker.tooling.dev import processes
from worker.tooling.dev.processes import CommandTimeout, ServerFailed, ServerProcess
from worker.tooling.dev.progress import dev_terminal_output, show_progress_spinner

# With the sample, these packages are watched. In a project, only its own package is.
PACKAGES_WATCHED_IN_REPO_CHECKOUT = ("domain", "schemas", "persistence", "worker")
FILE_SAVE_DEBOUNCE_MILLISECONDS = 100
WORKER_POLL_INTERVAL_MILLISECONDS = 200
READINESS_REQUEST_TIMEOUT_SECONDS = 5
GRACEFUL_STOP_TIMEOUT_SECONDS = 60
FORCED_STOP_TIMEOUT_SECONDS = 5


def watch_saved_files() -> Iterator[set[str]]:
    """Yield the names of Python files that were saved together.

    While no file is saved, an empty set is yielded at short intervals, so that the caller can poll.
    """
    project_package = project_package_name()
    package_names = [project_package] if project_package else PACKAGES_WATCHED_IN_REPO_CHECKOUT
    paths: list[Any] = []
    for name in package_names:
        module = import_module(name)
        paths += getattr(module, "__path__", [module.__file__])
    for changes in watch(
        *paths,
        watch_filter=PythonFilter(),
        step=FILE_SAVE_DEBOUNCE_MILLISECONDS,
        rust_timeout=WORKER_POLL_INTERVAL_MILLISECONDS,
        yield_on_timeout=True,
    ):
        yield {Path(path).name for _, path in changes}


class CodeChangeReloader:
    """Runs the worker and the console as child processes, and restarts them after code changes."""

    def __init__(
        self,
        saved_files: Iterator[set[str]],
        worker_environment: Mapping[str, str],
        console_environment: Mapping[str, str],
        readiness_urls: Sequence[str],
        task_readiness_url: str,
        welcome: RenderableType,
    ) -> None:
        """Configure the automatic restart of the worker and the console, without starting them.

        Args:
            saved_files: The result of `watch_saved_files`. Reading it paces all polling.
            worker_environment: The environment variables of `worker run`.
            console_environment: The environment variables of `worker console`.
            readiness_urls: The URLs that answer once the consumer and the relay are ready.
            task_readiness_url: The same for the task process, if the code has task handlers.
            welcome: The text to print when the component is ready for the first time.
        """
        self._saved_files = saved_files
        self._worker_environment = worker_environment
        self._console_environment = console_environment
        self._readiness_urls = readiness_urls
        self._task_readiness_url = task_readiness_url
        self._unprinted_welcome: RenderableType | None = welcome
        self._worker: ServerProcess | None = None
        self._console: ServerProcess | None = None

    def run(self) -> None:
        """Run the worker and the console, restarting them on code changes, until Ctrl-C.

        Raises:
            ServerFailed: A start failed that no change had caused, such as the first start. After
                a change, the error is only printed, and the next change is awaited.
        """
        try:
            self._restart_after_each_change()
        except KeyboardInterrupt:
            dev_terminal_output.print(
                "[dim]Finishing the delivered commands. Press Ctrl-C again to stop at once …[/]"
            )
            raise
        finally:
            self._stop_processes()

    def _restart_after_each_change(self) -> None:
        changes: set[str] = set()
        saved_during_start: set[str] = set()
        while True:
            try:
                saved_during_start = self._migrate_and_restart_processes(
                    changes, is_starting=bool(saved_during_start)
                )
            except ServerFailed as error:
                if not changes:
                    raise
                dev_terminal_output.print(Text.assemble(("✗ ", "red"), str(error)))
                if self._worker is not None:
                    dev_terminal_output.print("The previous code keeps running.")
                saved_during_start = set()
                # The cause may be a migration that the user has to apply by hand.
                changes = self._wait_for_reason_to_restart(
                    revisions_at_failure=_applied_migration_revisions()
                )
            else:
                changes = saved_during_start or self._wait_for_reason_to_restart(
                    revisions_at_failure=set()
                )

    def _migrate_and_restart_processes(self, changes: set[str], *, is_starting: bool) -> set[str]:
        """Check the code and migrate the database, and then replace the child processes.

        Args:
            changes: The names of the files or migrations that caused this restart.
            is_starting: Whether the previous child processes have not become ready yet.

        Returns:
            The names of the files that were saved before the new processes became ready.
        """
        if is_starting:
            # Processes that are still importing would load the unchecked file.
            self._stop_processes()
        # Only the check has a spinner: the logs of a restart would run into the same line.
        with show_progress_spinner(
            dev_terminal_output, "Checking the code and migrating the database"
        ):
            trial_output = self._check_and_migrate()
        readiness_urls = list(self._readiness_urls)
        if processes.HAS_TASK_HANDLERS_LINE in trial_output:
            readiness_urls.append(self._task_readiness_url)
        dev_terminal_output.print("[dim]Starting the component …[/]")
        self._stop_processes()
        self._worker = processes.start_worker_process("run", self._worker_environment)
        self._console = processes.start_worker_process("console", self._console_environment)
        saved_during_start = self._wait_until_ready_or_file_saved(readiness_urls)
        if saved_during_start:
            dev_terminal_output.print("[dim]A file was saved during the start[/]")
            return saved_during_start
        status = f"Restarted with {', '.join(sorted(changes))}" if changes else "Started"
        dev_terminal_output.print(Text.assemble(("✓ ", "green"), status))
        if self._unprinted_welcome is not None:
            dev_terminal_output.print(self._unprinted_welcome)
            self._unprinted_welcome = None
        return set()

    def _check_and_migrate(self) -> str:
        """Import the saved code in a child process, migrate with it, and return its output."""
        try:
            return processes.run_worker_command(self._worker_environment, "dev", "--trial")
        except CommandTimeout:
            raise ServerFailed(
                "Checking the code and migrating the database took over"
                f" {processes.WORKER_COMMAND_TIMEOUT_SECONDS} seconds. Look for code that waits"
                " when it is imported, or for an open transaction that holds up a migration. If a"
                f" migration is only slow, run `{cli_program_name()} migrate`, which has no limit."
                " Then save a Python file, or start again."
            ) from None

    def _wait_until_ready_or_file_saved(self, readiness_urls: Sequence[str]) -> set[str]:
        """Wait until the worker is ready. If files are saved first, return their names at once."""
        while True:
            saved_names = next(self._saved_files)
            if saved_names or all(_is_ready(url) for url in readiness_urls):
                return saved_names
            if self._has_worker_exited():
                self._stop_processes()
                raise ServerFailed("The worker exited at startup. See its output above.")

    def _wait_for_reason_to_restart(self, revisions_at_failure: set[str]) -> set[str]:
        """Wait for a reason to restart: a saved file, an applied migration, or the worker's exit.

        Args:
            revisions_at_failure: The database's revisions when the last start failed. If this is
                empty, migrations are not watched.

        Returns:
            The names of the saved files or of the new revisions. Empty if the worker has exited.
        """
        while not self._has_worker_exited():
            changes = next(self._saved_files)
            if not changes and revisions_at_failure:
                changes = _applied_migration_revisions() - revisions_at_failure
            if changes:
                return changes
        return set()

    def _has_worker_exited(self) -> bool:
        """Return whether the worker process has exited without being stopped."""
        return self._worker is not None and not self._worker.running

    def _stop_processes(self) -> None:
        if self._worker is not None:
            _stop_gracefully(self._worker, signal.SIGINT)
        if self._console is not None:
            _stop_gracefully(self._console, signal.SIGTERM)
        self._worker = None
        self._console = None


def _stop_gracefully(process: ServerProcess, stop_signal: signal.Signals) -> None:
    """Let a child process finish its work and exit. Ctrl-C during the wait stops it at once."""
    try:
        process.stop(stop_signal, timeout=GRACEFUL_STOP_TIMEOUT_SECONDS)
    except KeyboardInterrupt:
        # The worker exits immediately when it gets the signal a second time.
        process.stop(stop_signal, timeout=FORCED_STOP_TIMEOUT_SECONDS)
        raise


def _applied_migration_revisions() -> set[str]:
    """Return the database's current migration revisions, or an empty set if it is unreachable."""
    with suppress(PersistenceError), read_settings().open_database() as database:
        return applied_revisions(database)
    return set()


def _is_ready(readiness_url: str) -> bool:
    """Return whether a readiness endpoint answers with success. HTTP proxies are bypassed."""
    opener = build_opener(ProxyHandler({}))
    try:
        opener.open(readiness_url, timeout=READINESS_REQUEST_TIMEOUT_SECONDS).close()
    except HTTPError as error:
        error.close()
        return False
    except OSError:
        return False
    return True
