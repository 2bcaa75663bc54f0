"""Only its owner can read the file to which a shell sends `dead export`."""

import os
import stat

from tests.support.system import System
from tests.support.waiting import wait_for


def test_a_redirected_export_is_for_its_owner_only(system: System) -> None:
    system.start("consume")
    system.sender().send_raw(b"secret")
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    file = system.folder / "letters.jsonl"
    file.touch()
    for options in ([], ["--output", "-"], ["--output", "/dev/stdout"]):
        file.chmod(0o644)
        assert system.start("dead", "export", *options, output=file).wait() == 0
        assert "secret" in file.read_text()
        assert stat.S_IMODE(file.stat().st_mode) == 0o600


def test_a_pipe_keeps_its_mode(system: System) -> None:
    pipe = system.folder / "pipe"
    os.mkfifo(pipe)
    pipe.chmod(0o644)
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    assert system.start("dead", "export", "--output", str(pipe)).wait() == 0
    os.close(reader)
    assert stat.S_IMODE(pipe.stat().st_mode) == 0o644
