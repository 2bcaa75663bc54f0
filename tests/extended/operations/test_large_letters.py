"""The operator's tools work in 512 MB beside a dead letter of any size."""

import json
import subprocess
import sys
from base64 import b64decode
from http.client import HTTPConnection
from uuid import uuid4

import pytest

from benchmarks.processes import peak_memory
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.dead_letters.store import TRUNCATED_BODY_BYTES, DeadLetter
from persistence.stored_messages import StoredCommand
from tests.support.component import component
from tests.support.console_process import console_environment
from tests.support.interpreter import run
from tests.support.waiting import wait_for

MB = 10**6
THING = str(uuid4())
TOKEN = "a-token-that-is-long-enough-for-the-console"


def bury(database, body, kind="too-large"):
    command = StoredCommand(body, {"type": "thing.UpdateValue"})
    with component(database).open_batch() as batch:
        batch.dead_letters.add(DeadLetter(kind, "Too large.", command, type="thing.UpdateValue"))
        batch.commit()
    return str(DeadLetterReader(database, "tests").last_id())


def measure(line, environment):
    """Run a command of the worker. Return its exit code, and the most megabytes seen in it."""
    peaks = [0]

    def has_ended():
        peaks.append(peak_memory(process.pid))
        return process.poll() is not None

    command = [sys.executable, "-m", "worker", *line.split()]
    with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as process:
        try:
            wait_for(has_ended, line, 120, every=0.02)
        finally:
            process.kill()
    return process.returncode, max(peaks) // MB


def json_of(size):
    """Return JSON that would take much memory to parse, with characters of several bytes."""
    start = f'{{"command_id": "{uuid4()}", "thing_id": "{THING}", "value": ['
    return start.encode() + '{"ž":"\\n"},'.encode() * (size // 12) + b"1]}"


@pytest.fixture
def environment(database):
    with console_environment(database) as environment:
        yield environment | {"CONSOLE_TOKEN": TOKEN}


@pytest.mark.parametrize("end", [b"", b"\xff"], ids=["text", "bytes"])
def test_its_beginning_is_shown_and_all_of_it_is_exported(database, environment, end):
    body = json_of(9 * MB) + end
    letter = bury(database, body)

    shown = json.loads(run(["worker", "dead", "show", letter, "--json"], environment).stdout)
    assert shown["body_bytes"] == len(body)
    assert shown["body"] == body[:TRUNCATED_BODY_BYTES].decode(errors="backslashreplace")
    refusal = run(["worker", "dead", "replay", letter], environment).stderr
    assert "Raise MAX_MESSAGE_BYTES" in refusal
    line = json.loads(run(["worker", "dead", "export"], environment).stdout)
    assert (b64decode(line["body_base64"]) if end else line["body"].encode()) == body


def test_forget_erases_by_its_beginning_and_else_names_it(database, environment):
    bury(database, b'{"to": "ann@example.org"}'.ljust(9 * MB))
    unsearched = bury(database, b'{"to": "ann@example.org"}'.rjust(9 * MB))

    result = run(["worker", "forget", "ann@example.org", "--yes", "--json"], environment)

    assert json.loads(result.stdout)["unsearched_messages"] == [f"dead letter {unsearched}"]
    assert DeadLetterReader(database, "tests").count(ALL_DEAD_LETTERS) == 1


@pytest.mark.long
def test_the_command_line_stays_small(database, environment):
    letter = bury(database, json_of(100 * MB))
    expired = bury(database, json_of(100 * MB), kind="expired")
    for line, exit_code in [
        ("dead list", 0),
        ("dead list --text thing_id", 0),
        (f"dead list --aggregate {THING} --aggregate-type thing", 0),
        (f"dead show {letter}", 0),
        ("dead export", 0),
        (f"dead replay {expired}", 1),
        ("dead replay --all --dry-run", 0),
        ("forget ann@example.org --yes", 1),
        ("doctor", 1),
        ("dead purge --all --yes", 0),
    ]:
        returned, peak = measure(line, environment)
        print(f"{line}: {peak} MB")
        assert returned == exit_code
        assert peak < 450


@pytest.mark.long
def test_the_console_stays_small(database, environment):
    letter = bury(database, json_of(100 * MB))
    paths = ("/letters", f"/letters/{letter}", "/letters?text=thing_id", "/letters/export")

    def get(path):
        connection = HTTPConnection("127.0.0.1", int(environment["CONSOLE_PORT"]), timeout=120)
        try:
            connection.request("GET", path, headers={"Authorization": f"Bearer {TOKEN}"})
            response = connection.getresponse()
            return response.status, len(response.read())
        except ConnectionRefusedError:
            return None
        finally:
            connection.close()

    with subprocess.Popen([sys.executable, "-m", "worker", "console"], env=environment) as console:
        try:
            wait_for(lambda: get("/letters"), "the console", 60)
            for path in paths:
                status, size = get(path)
                peak = peak_memory(console.pid) // MB
                print(f"{path}: {peak} MB")
                assert (status, size > 100 * MB) == (200, path.endswith("export"))
                assert peak < 450
        finally:
            console.kill()
