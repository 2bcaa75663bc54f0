"""The fixture `sent_commands`. It is registered before other plugins, to hide none of theirs."""

from collections.abc import Iterator

import pytest

from worker import testing


@pytest.fixture
def sent_commands() -> Iterator[list[testing.SentCommand]]:
    """The commands that clients send during one test, as `record_commands` records them."""
    with testing.record_commands() as sent:
        yield sent
