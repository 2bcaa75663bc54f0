"""Lines of an input that may be slow."""

import json
import os
from collections.abc import Iterator
from time import process_time

import pytest

from worker.cli import input_lines
from worker.cli.input_lines import numbered_lines, read_chunks

MAX_LINE_BYTES = 100


@pytest.fixture
def pipe() -> Iterator[tuple[int, int]]:
    reading, writing = os.pipe()
    yield reading, writing
    os.close(reading)


def never() -> None:
    raise AssertionError("there is something to read")


@pytest.mark.parametrize("chunk", [1, 3, 65536])
def test_lines_are_numbered_and_empty_ones_left_out(pipe, monkeypatch, chunk):
    monkeypatch.setattr(input_lines, "READ_CHUNK_BYTES", chunk)
    os.write(pipe[1], b"one\n\n \ntwo\r\nthree")
    os.close(pipe[1])
    assert list(numbered_lines(read_chunks(pipe[0], never), MAX_LINE_BYTES)) == [
        (1, b"one"),
        (4, b"two\r"),
        (5, b"three"),
    ]


def test_an_empty_input_has_no_lines(pipe):
    os.close(pipe[1])
    assert list(numbered_lines(read_chunks(pipe[0], never), MAX_LINE_BYTES)) == []


def test_while_nothing_comes_something_else_can_be_done(pipe):
    reading, writing = pipe
    called = 0

    def come_at_last() -> None:
        nonlocal called
        called += 1
        if called == 3:
            os.write(writing, b"late\n")
            os.close(writing)

    assert list(numbered_lines(read_chunks(reading, come_at_last), MAX_LINE_BYTES)) == [
        (1, b"late")
    ]
    assert called == 3


def test_a_line_is_given_before_the_next_has_come(pipe):
    os.write(pipe[1], b"one\ntw")
    lines = numbered_lines(read_chunks(pipe[0], never), MAX_LINE_BYTES)
    assert next(lines) == (1, b"one")
    os.close(pipe[1])
    assert list(lines) == [(2, b"tw")]


@pytest.mark.parametrize("chunk", [1, 3, 65536])
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_lines_may_be_as_windows_writes_them(encoding, chunk):
    written = '{"value": "Žlutý \U0001f40e"}\r\n\r\n{"value": 2}\r\n'.encode(encoding)
    chunks = [written[at : at + chunk] for at in range(0, len(written), chunk)]
    assert [
        (number, json.loads(line)) for number, line in numbered_lines(chunks, MAX_LINE_BYTES)
    ] == [
        (1, {"value": "Žlutý \U0001f40e"}),
        (3, {"value": 2}),
    ]


def test_files_that_were_put_together_keep_no_mark():
    one = b'\xef\xbb\xbf{"value": 1}\n'
    assert [line for _, line in numbered_lines([one + one], MAX_LINE_BYTES)] == [
        b'{"value": 1}'
    ] * 2


def test_half_a_character_of_utf_16_costs_its_own_line():
    good, bad = "{}\n".encode("utf-16-le"), '"'.encode("utf-16-le") + b"\x00\xd8"
    first, (_, second), third = numbered_lines([good, bad + bad[:2], b"\n\0", good], MAX_LINE_BYTES)
    assert (first, third) == ((1, b"{}"), (3, b"{}"))
    with pytest.raises(json.JSONDecodeError):
        json.loads(second)


def test_a_last_line_of_utf_16_that_ends_within_a_character_is_not_shortened():
    written = "{}\n12".encode("utf-16")[:-1]
    first, (_, second) = numbered_lines([written], MAX_LINE_BYTES)
    assert first == (1, b"{}")
    with pytest.raises(json.JSONDecodeError):
        json.loads(second)


def test_of_a_line_that_is_too_long_the_beginning_is_kept_and_the_next_one_whole():
    chunks = [b"a" * 60, b"a" * 60, *[b"a" * 60] * 1000, b"\nnext\n"]
    (first, start), second = numbered_lines(chunks, MAX_LINE_BYTES)
    assert first == 1
    assert MAX_LINE_BYTES < len(start) <= MAX_LINE_BYTES + 60
    assert second == (2, b"next")


def test_a_long_line_takes_no_longer_than_its_length_asks_for():
    chunks = 1000 * [b"a" * 65_536]
    begun = process_time()
    ((_, line),) = numbered_lines(chunks, 10**9)
    assert len(line) == 65_536_000
    assert process_time() - begun < 5, "each piece copies what came before"
