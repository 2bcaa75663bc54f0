"""An album that is ready when all its photos are resized, each by a task of its own.

The aggregate remembers which photos are pending, and each task returns a command that strikes one
off. The commands of an aggregate are applied one after the other, so exactly one is the last. For a
next step, add a reaction to `Album.Ready`.

- A task that is given up leaves its photo pending. To end the wait, return a command from
  `@on_give_up`, or set a deadline.
- Each result writes the whole set. For thousands of tasks, store only their number, and count down.
  Do not count the command of `@on_give_up`: an operator may replay the task, and its usual result
  then comes too.
"""

from dataclasses import dataclass
from typing import Annotated

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    InternalCommand,
    Meta,
    Task,
    handles,
    message,
)


@message
class Upload(Command):
    album_id: int
    photos: Annotated[frozenset[str], Meta(min_items=1, max_items=1_000)]


@message
class Resize(Task):
    album_id: int
    photo: str


@message
class MarkResized(InternalCommand):
    album_id: int
    photo: str


@dataclass
class AlbumDTO:
    id: int
    pending: frozenset[str]
    version: int = 0


class Album(AggregateRoot[AlbumDTO]):
    @message
    class Progressed:
        pending_count: int

    @message
    class Ready:
        """All photos are resized."""

    def mark_resized(self, photo: str) -> Progressed | Ready:
        self.dto.pending -= {photo}
        if self.dto.pending:
            return self.Progressed(pending_count=len(self.dto.pending))
        return self.Ready()


class AlbumHandler(CommandHandler[Album]):
    @handles(Upload)
    def upload(self, command: Upload) -> Change:
        self.repository.require_new(command.album_id)
        album = Album(AlbumDTO(command.album_id, command.photos))
        change = self.saved(album, Album.Progressed(pending_count=len(command.photos)))
        for photo in sorted(command.photos):
            change = change.then(Resize(album_id=album.id, photo=photo))
        return change

    @handles(MarkResized)
    def mark_resized(self, command: MarkResized) -> Change:
        album = self.repository.get(command.album_id)
        if command.photo not in album.dto.pending:
            return self.unchanged()
        return self.saved(album, album.mark_resized(command.photo))
