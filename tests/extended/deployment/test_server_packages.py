"""The cache of server packages, which several users of one machine share."""

import tempfile
from queue import Queue
from threading import Thread

import pytest

from tools import packages


@pytest.fixture
def cache(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    monkeypatch.setattr(packages.os, "geteuid", lambda: 0)
    monkeypatch.setattr(packages.shutil, "which", lambda name: f"/usr/bin/{name}")
    return tmp_path / "cache" / "ddd-component"


def test_who_installs_locks_nothing_that_other_users_meet(cache):
    with packages.one_at_a_time():
        assert [path.name for path in cache.parent.parent.iterdir()] == ["cache"]
    (lock,) = cache.iterdir()
    assert lock.stat().st_mode & 0o777 == 0o600


def test_a_link_in_the_place_of_a_lock_is_not_followed(cache):
    cache.mkdir(parents=True)
    (cache / "precious").write_text("kept")
    (cache / "install.lock").symlink_to("precious")
    with pytest.raises(OSError, match="symbolic links"), packages.one_at_a_time():
        pass
    assert (cache / "precious").read_text() == "kept"


def test_who_waits_for_another_who_installs_says_so(cache):
    said = Queue()

    def wait():
        with packages.one_at_a_time(said.put):
            said.put("in")

    with packages.one_at_a_time():
        waiting = Thread(target=wait)
        waiting.start()
        assert "Waiting for somebody else" in said.get(timeout=10)
    assert said.get(timeout=10) == "in"
    waiting.join()
