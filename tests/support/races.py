"""Builds small processes from scripted notes, and reads what `world.explore` finds in them."""

from datetime import timedelta

import pytest

from tests.sample import scripted, with_races
from tests.sample.scripted import NOTE, SCRIPTS, Remind, Write
from tests.support.statement_cache import share_compiled
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.facade import Facade

MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)

# The run `memory` is on SQLite, too.
once_per_database = pytest.mark.parametrize(
    "backend",
    ["memory", pytest.param("sqlite", marks=pytest.mark.long), "postgresql"],
    indirect=True,
)


@pytest.fixture(autouse=True)
def project(monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_races.__name__)
    yield
    SCRIPTS.clear()
    scripted.HEARD.clear()


@pytest.fixture
def kind(backend):
    scripted.metadata.create_all(backend.database.engine)
    return NOTE


def new_world():
    backend = MemoryBackend()
    share_compiled(backend.database.engine)
    return World(Facade(NOTE, backend))


@pytest.fixture
def memory():
    return new_world()


def write(world, text):
    return Write(note_id=world.id, text=text)


def remind(world, text):
    return Remind(note_id=world.id, text=text)


def causes(text, *follow_ups):
    """Let the command with this text have follow-ups. Each is a command, or one with a delay."""

    def script(handler, command):
        change = handler.append(command)
        for each in follow_ups:
            follow_up, after = each if isinstance(each, tuple) else (each, None)
            change = change.then(follow_up, after=after)
        return change

    SCRIPTS[text] = script


def raises(text, error, *, after=""):
    """Let the command with this text raise, if its note has the text `after`."""

    def script(handler, command):
        if after in handler.repository.get(command.note_id).dto.text:
            raise error
        return handler.append(command)

    SCRIPTS[text] = script


def start(world, *follow_ups):
    causes("start", *follow_ups)
    world.handle(write(world, "start"))


def orders(world, **options):
    """Return the texts of the note after each sequence, in the order of the alphabet."""
    texts = []
    sequence_count = world.explore(lambda: texts.append(world.view().text), **options)
    assert sequence_count == len(texts)
    return sorted(text.removeprefix("start ") for text in texts)


def failure(world, check=lambda: None, **options):
    with pytest.raises(AssertionError) as raised:
        world.explore(check, **options)
    return str(raised.value)


def steps_in(text):
    return [line.strip() for line in text.split("\n\n")[1].splitlines()]
