"""Keeps pika's records about our connections out of the log of a program that is not ours."""

import logging
import threading
from functools import cache


@cache
def drop_pika_records_of(thread_name: str) -> None:
    """Drop what pika logs in threads of this name. The program's own use of pika is still logged.

    pika logs several errors for each failed attempt to connect.
    """

    def is_foreign(record: logging.LogRecord) -> bool:
        # A look-up of a host has its own thread. Its caller logs a failure once more.
        return threading.current_thread().name != thread_name and record.funcName != "_resolve"

    for name in list(logging.Logger.manager.loggerDict):
        if name.partition(".")[0] == "pika":
            logging.getLogger(name).addFilter(is_foreign)
