"""A program that imports modules once, and then forks a `python -m` for each request.

Its arguments are the descriptor of a socket, the checkout, and the modules to import. It imports
nothing of `tests`, because a fork may run another checkout, which has a package of that name too.
"""

import atexit
import gc
import json
import os
import runpy
import signal
import socket
import sys
import tempfile
import threading
import warnings
from importlib import import_module
from typing import NamedTuple

MAX_REQUEST_BYTES = 200_000


class Request(NamedTuple):
    """What to run. It comes with three descriptors: for the status, the output and the errors."""

    arguments: list[str]
    environment: dict[str, str]
    folder: str


def preload(checkout: str, modules: list[str]) -> None:
    gc.disable()
    sys.path.insert(0, checkout)
    for module in modules:
        import_module(module)
    sys.path.remove(checkout)
    gc.freeze()  # Otherwise each fork's first collection would copy all memory.
    gc.enable()


def serve(requests: socket.socket) -> Request:
    """Fork for each request, and return it in the fork. Exit when the socket is closed."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        message, descriptors, _, _ = socket.recv_fds(requests, MAX_REQUEST_BYTES, 3)
        if not message:
            sys.exit()
        if os.fork() == 0:
            break
        for descriptor in descriptors:
            os.close(descriptor)
    requests.close()
    status, output, errors = descriptors
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    # Only a parent learns an exit code, so each fork gets a parent that waits for it alone.
    if pid := os.fork():
        report_and_exit(pid, status)
    os.dup2(output, 1)
    os.dup2(errors, 2)
    for descriptor in descriptors:
        os.close(descriptor)
    return Request(*json.loads(message))


def report_and_exit(pid: int, status: int) -> None:
    """Write the child's pid to the pipe `status`, and then its exit code."""
    try:
        os.write(status, b"%d\n" % pid)
        _, wait_status = os.waitpid(pid, 0)
        os.write(status, b"%d\n" % os.waitstatus_to_exitcode(wait_status))
    finally:
        os._exit(0)


def run(request: Request) -> None:
    """Do what the interpreter does with its arguments and its environment."""
    environment = request.environment
    os.chdir(request.folder)
    os.environ.clear()
    os.environ.update(environment)
    tempfile.tempdir = None
    python_path = filter(None, environment.get("PYTHONPATH", "").split(os.pathsep))
    sys.path[:0] = map(os.path.abspath, [".", *python_path])
    sys.dont_write_bytecode = bool(environment.get("PYTHONDONTWRITEBYTECODE"))
    sys.stdout.reconfigure(line_buffering=bool(environment.get("PYTHONUNBUFFERED")))
    if action := environment.get("PYTHONWARNINGS"):
        warnings.simplefilter(action)
    sys.argv[:] = request.arguments
    runpy.run_module(request.arguments[0], run_name="__main__", alter_sys=True)


def exit_without_teardown() -> None:
    """Exit as the interpreter does, but without freeing each object, which takes 0.1 seconds."""
    threading._shutdown()
    atexit._run_exitfuncs()
    for stream in (sys.stdout, sys.stderr):
        if not stream.closed:
            stream.flush()
    os._exit(0)


if __name__ == "__main__":
    preload(sys.argv[2], sys.argv[3:])
    request = serve(socket.socket(fileno=int(sys.argv[1])))
    try:
        run(request)
    except SystemExit as ending:
        if ending.code:
            raise  # Tests of errors check all output, also the warnings of the teardown.
    exit_without_teardown()
