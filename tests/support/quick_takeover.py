"""Runs the worker with a takeover that needs seconds. Reports keep their pace."""

from worker.cli.main import main
from worker.tasks import process, takeover

takeover.LOOK_SECONDS = 0.2
takeover.SILENCE_SECONDS = 7.0
process.MAX_STUCK_SECONDS = 1.0
main()
