"""What `warm` makes its processes of: it imports modules, and then forks whenever it is asked to.

It is run as a script, and imports nothing of the tests: a fork may have other ones.
"""

import gc
import json
import os
import signal
import socket
import sys
from importlib import import_module
from runpy import run_module


def serve(requests: socket.socket) -> str:
    """Return in each process that was asked for: the module that it is to run."""
    for number in (signal.SIGINT, signal.SIGCHLD):  # Ctrl-C is for who started us
        signal.signal(number, signal.SIG_IGN)
    while True:
        request, (*files,), _, _ = socket.recv_fds(requests, 200_000, 3)
        if not request:
            os._exit(0)
        if not os.fork():
            break
        for file in files:
            os.close(file)
    requests.close()
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    if child := os.fork():
        os.write(files[2], b"%d\n" % child)
        os.write(files[2], b"%d\n" % os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
        os._exit(0)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for number, file in enumerate(files, 1):
        if number < 3:
            os.dup2(file, number)
        os.close(file)
    (module, *sys.argv[1:]), environment, path = json.loads(request)
    os.chdir(path[0])
    sys.path[:1] = path
    os.environ.clear()
    os.environ.update(environment)
    return str(module)


if __name__ == "__main__":
    descriptor, root, *modules = sys.argv[1:]
    sys.path.insert(0, root)
    gc.disable()
    for name in modules:
        import_module(name)
    gc.freeze()
    gc.enable()
    run_module(serve(socket.socket(fileno=int(descriptor))), run_name="__main__", alter_sys=True)
