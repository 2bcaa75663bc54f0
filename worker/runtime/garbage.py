"""Runs the garbage collector whenever the memory of the process has grown.

Python starts a collection after a number of new objects, whatever their size. But a reference cycle
of a few objects can hold a megabyte, as those of httpx and of exceptions do.
"""

import ctypes
import gc
import mmap
import os
from collections.abc import Callable
from functools import partial
from threading import Thread
from time import sleep

MEMORY_POLL_SECONDS = 0.05
MIN_GROWTH_BYTES = 32 * 2**20
# A large process may grow by this share instead, because each of its collections takes longer.
GROWTH_SHARE = 1 / 8
UNMEASURED_INTERVAL_SECONDS = 1.0  # between collections, where the size of the process is unknown


def start_garbage_collection() -> None:
    """Start the thread that collects garbage, until the process ends."""
    collect_forever: Callable[[], None]
    try:
        # It stays open, because the project's code may use up all descriptors.
        descriptor = os.open("/proc/self/statm", os.O_RDONLY)
    except OSError:  # Only Linux has this file.
        collect_forever = _collect_at_intervals
    else:
        collect_forever = partial(_collect_after_growth, descriptor)
    Thread(target=collect_forever, name="garbage", daemon=True).start()


def _collect_after_growth(statm_descriptor: int) -> None:
    lowest_size = _resident_bytes(statm_descriptor)  # since the last collection
    while True:
        sleep(MEMORY_POLL_SECONDS)
        size = _resident_bytes(statm_descriptor)
        if size - lowest_size <= max(MIN_GROWTH_BYTES, GROWTH_SHARE * lowest_size):
            lowest_size = min(lowest_size, size)
            continue
        gc.collect()
        _release_free_memory()
        lowest_size = _resident_bytes(statm_descriptor)


def _collect_at_intervals() -> None:
    while True:
        sleep(UNMEASURED_INTERVAL_SECONDS)
        gc.collect()


def _resident_bytes(statm_descriptor: int) -> int:
    page_counts = os.pread(statm_descriptor, 128, 0).split()
    return int(page_counts[1]) * mmap.PAGESIZE


def _release_free_memory() -> None:
    """Return free memory to the system. Otherwise new garbage would fill it unnoticed.

    glibc and tcmalloc need to be asked. The GIL is kept, so that no new garbage counts as live
    memory.
    """
    libraries = ctypes.PyDLL(None)
    if release := getattr(libraries, "MallocExtension_ReleaseFreeMemory", None):
        release()
    elif trim := getattr(libraries, "malloc_trim", None):
        trim(ctypes.c_size_t(0))
