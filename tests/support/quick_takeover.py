"""Run the worker with a takeover that needs only seconds. Reports keep their pace."""

from worker.cli import main
from worker.tasks import process, takeover

if __name__ == "__main__":
    takeover.LOOK_SECONDS = 0.2
    takeover.SILENCE_SECONDS = 6.0
    takeover.MAX_GAP_SECONDS = 3.0
    process.MAX_STUCK_SECONDS = 1.0
    main()
