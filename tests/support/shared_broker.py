"""Share one RabbitMQ among the xdist workers, because starting one takes ten seconds."""

import socket
from contextlib import ExitStack, suppress
from functools import cached_property
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread
from traceback import format_exc


class SharedBroker:
    """Runs in the xdist controller, and starts the broker at the first request for its URL."""

    def __init__(self) -> None:
        self._stack = ExitStack()
        self.address = str(Path(self._stack.enter_context(TemporaryDirectory()), "broker"))
        self._listener = self._stack.enter_context(socket.socket(socket.AF_UNIX))
        self._listener.bind(self.address)
        self._listener.listen()
        self._is_closed = False
        self._thread = Thread(target=self._serve, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._is_closed = True
        _ask(self.address)  # which wakes the thread
        self._thread.join()
        self._stack.close()

    def _serve(self) -> None:
        while True:
            with self._listener.accept()[0] as asking, suppress(BrokenPipeError):
                if self._is_closed:
                    return
                asking.sendall(self._answer.encode())

    @cached_property
    def _answer(self) -> str:
        from tools.rabbitmq import rabbitmq  # noqa: PLC0415 - tests without a broker do without it

        try:
            return self._stack.enter_context(rabbitmq())
        except Exception:  # each test that needs the broker fails with it
            return format_exc()


def shared_url(address: str) -> str:
    """Return the shared broker's URL, waiting until it has started."""
    answer = _ask(address)
    assert answer.startswith("amqp"), answer
    return answer


def _ask(address: str) -> str:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(address)
        with connection.makefile() as answer:
            return answer.read()
