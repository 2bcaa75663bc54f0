"""Run the worker with stop signals blocked and SIGCHLD ignored, as a parent may leave them."""

import signal

from worker.__main__ import main

if __name__ == "__main__":
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM, signal.SIGINT, signal.SIGHUP})
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    main()
