"""Runs `benchmarks.proxy` in a process of its own, and asks it for its count."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO
from urllib.parse import urlsplit


class Delay:
    """A running proxy, which listens on `port` of loopback."""

    def __init__(self, questions: IO[str], answers: IO[str]) -> None:
        self._questions = questions
        self._answers = answers
        self.port = int(answers.readline())

    def reroute(self, url: str) -> str:
        """Return a URL of the server with the proxy's address in it."""
        parts = urlsplit(url)
        user, at, _ = parts.netloc.rpartition("@")
        return parts._replace(netloc=f"{user}{at}127.0.0.1:{self.port}").geturl()

    def count_round_trips(self) -> int:
        """Return the round trips of all connections so far."""
        print(file=self._questions, flush=True)
        return int(self._answers.readline())


@contextmanager
def delay_to(host: str, port: int, seconds: float) -> Iterator[Delay]:
    """Run a proxy that adds this time to each round trip to a server."""
    command = [sys.executable, "-m", "benchmarks.proxy", host, str(port), str(seconds)]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True) as process:
        assert process.stdin is not None
        assert process.stdout is not None
        yield Delay(process.stdin, process.stdout)
