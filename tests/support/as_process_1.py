"""Run the worker as process 1, as in a container.

Process 1 does not receive a signal for which it has no handler.
"""

import os
import sys

if __name__ == "__main__":
    alone = ["unshare", "--pid", "--fork", "--kill-child"]
    os.execvp(alone[0], [*alone, sys.executable, "-m", "worker", *sys.argv[1:]])
