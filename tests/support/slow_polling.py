"""A worker that polls for due commands once an hour, so that only a notification wakes it."""

from worker.cli import main
from worker.processing import scheduler

if __name__ == "__main__":
    scheduler.POLL_INTERVAL_SECONDS = 3600.0
    main()
