"""A test that starts a server must have the mark `server`."""

import pytest

from worker.tooling.dev.processes import ServerProcess


def test_no_server_is_started_without_the_mark():
    with pytest.raises(AssertionError, match="has the mark `server`"):
        ServerProcess(["true"], None, {})
