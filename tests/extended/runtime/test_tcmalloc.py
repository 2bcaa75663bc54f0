"""With tcmalloc in place of glibc's allocator, memory stays flat too."""

from ctypes.util import find_library
from functools import partial

import pytest

from benchmarks.processes import peak_memory
from tests.support.errands import Errands
from tools.packages import found_or_installed


@pytest.mark.new_processes
def test_large_garbage_is_returned_to_the_system(make_system, migrated_postgresql_url):
    find = partial(find_library, "tcmalloc_minimal")
    library = found_or_installed(find, "libtcmalloc-minimal4", "tcmalloc")
    errands = Errands(make_system(migrated_postgresql_url, LD_PRELOAD=library))
    tasks = errands.start(CALL_THREADS="1")
    errands.request("litter")
    errands.wait_for_results(1)
    first_peak = peak_memory(tasks.pid)

    errands.request(*["litter"] * 500)
    errands.wait_for_results(501)

    growth = (peak_memory(tasks.pid) - first_peak) // 2**20
    print(f"It has grown by {growth} MiB.")
    assert growth < 120  # The tasks have left 1,000 MiB.
