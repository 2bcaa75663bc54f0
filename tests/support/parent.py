"""What `warm` makes its processes of: it imports modules, and then forks whenever it is asked to.

A fork becomes the child of the process that asked, so `Popen` works with it as with any other.
This is run as a script, and imports nothing of the tests: a fork may have other ones.
"""

import atexit
import ctypes
import fcntl
import gc
import json
import os
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from importlib import import_module
from inspect import signature
from pathlib import Path
from runpy import run_module
from time import sleep
from typing import Any

NAME = "warm parent"  # as `ps` shows it
READ_BY_US = "STARTED_BY_DEV"  # at import
_SET_CHILD_SUBREAPER = 36  # of prctl(2): orphans of our descendants become our children
_EXECUTE = subprocess.Popen._execute_child
_ONE_AT_A_TIME = threading.Lock()


def execute(parent: socket.socket, popen: "subprocess.Popen[Any]", *arguments: Any) -> None:
    """Do what `Popen._execute_child` does for `python -m` and `python -c`, by a fork."""
    given = signature(_EXECUTE).bind(popen, *arguments).arguments
    standard = given["p2cread"], given["c2pwrite"], given["errwrite"]
    files = {number: number if file == -1 else file for number, file in enumerate(standard)}
    files |= {number: number for number in given["pass_fds"]}
    request = {
        "words": [*map(str, given["args"][1:])],
        "environment": dict(os.environ if given["env"] is None else given["env"]),
        "folder": str(Path(given["cwd"] or ".").resolve()),
        "numbers": [*files],
        "has_session": given["start_new_session"],
        "has_group": given["process_group"] == 0,
    }
    answer, theirs = os.pipe()
    prctl = ctypes.CDLL(None).prctl
    with _ONE_AT_A_TIME, os.fdopen(answer, "rb") as pid:
        assert prctl(_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
        try:
            socket.send_fds(parent, [json.dumps(request).encode()], [theirs, *files.values()])
            os.close(theirs)
            popen.pid = int(pid.readline())
        finally:
            prctl(_SET_CHILD_SUBREAPER, 0, 0, 0, 0)
    popen._child_created = True
    ends = "p2cread", "p2cwrite", "c2pread", "c2pwrite", "errread", "errwrite"
    popen._close_pipe_fds(*(given[end] for end in ends))


def serve(requests: socket.socket) -> list[str]:
    """Return in each process that was asked for: the words that follow `python`."""
    comm = Path("/proc/self/comm")
    name = comm.read_text().strip()
    comm.write_text(NAME)
    for number in (signal.SIGINT, signal.SIGCHLD):  # Ctrl-C is for who started us
        signal.signal(number, signal.SIG_IGN)
    while True:
        request, files, _, _ = socket.recv_fds(requests, 200_000, 10)
        if not request:
            os._exit(0)
        if not os.fork():
            break
        for file in files:
            os.close(file)
    requests.close()
    between = os.getpid()
    if os.fork():
        os._exit(0)
    while os.getppid() == between:
        sleep(0.001)
    comm.write_text(name)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    return become(files, **json.loads(request))


def become(
    files: Sequence[int],
    *,
    words: list[str],
    environment: Mapping[str, str],
    folder: str,
    numbers: Sequence[int],
    has_session: bool,
    has_group: bool,
) -> list[str]:
    """Have all that a new process would have, then say so through the first of the files."""
    answer, *aside = (fcntl.fcntl(f, fcntl.F_DUPFD, max(*numbers, *files) + 1) for f in files)
    for file in files:
        os.close(file)
    for file, number in zip(aside, numbers, strict=True):
        os.dup2(file, number)
        os.close(file)
    if has_session:
        os.setsid()
    elif has_group:
        os.setpgid(0, 0)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    sys.path[:] = [folder, *filter(None, environment.get("PYTHONPATH", "").split(":")), *PATH]
    os.write(answer, b"%d\n" % os.getpid())
    os.close(answer)
    return words


def with_warm_children(words: list[str]) -> list[str]:
    """Give `run` and `dev` a parent of their own for the workers that they start."""
    if words[:2] != ["-m", "worker"] or words[2:3] not in (["run"], ["dev"]):
        return words
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    if not os.fork():
        ours.close()
        subprocess.Popen._execute_child = _EXECUTE
        return with_warm_children(serve(theirs))
    theirs.close()
    has_read = "worker" in sys.modules

    def warm_or_new(popen: "subprocess.Popen[Any]", *arguments: Any) -> None:
        given = signature(_EXECUTE).bind(popen, *arguments).arguments
        is_worker = [*given["args"][:3]] == [sys.executable, "-m", "worker"]
        if is_worker and not (has_read and READ_BY_US in given["env"]):
            with socket.socket(fileno=os.dup(descriptor)) as parent:
                execute(parent, popen, *arguments)
        else:
            _EXECUTE(popen, *arguments)

    descriptor = ours.detach()  # it is open until we end
    subprocess.Popen._execute_child = warm_or_new
    return words


def run_and_end(module: str) -> None:
    """End as Python does, but for freeing every object, which takes longer than most commands."""
    code = 0
    try:
        run_module(module, run_name="__main__", alter_sys=True)
    except SystemExit as end:
        if not isinstance(end.code, int | None):  # a text, which Python prints
            raise
        code = end.code or 0
    threading._shutdown()
    atexit._run_exitfuncs()
    for stream in (sys.stdout, sys.stderr):
        if stream and not stream.closed:
            stream.flush()
    os._exit(code)


if __name__ == "__main__":
    PATH = [*sys.path]
    descriptor, root, *modules = sys.argv[1:]
    sys.path.insert(0, root)
    gc.disable()
    for module in modules:
        import_module(module)
    gc.freeze()
    gc.enable()
    how, what, *sys.argv[1:] = with_warm_children(serve(socket.socket(fileno=int(descriptor))))
    sys.argv[0] = how
    if how == "-c":
        exec(what, {"__name__": "__main__"})
    else:
        run_and_end(what)
