from pathlib import Path

from domain import handles
from worker import Aggregate, TaskHandler

from shop.domain.album import AlbumHandler, MarkResized, Resize


class Photos(TaskHandler):
    @handles(Resize)
    def resize(self, task: Resize) -> MarkResized:
        print("Resizing", task.photo, flush=True)
        return MarkResized(album_id=task.album_id, photo=task.photo)


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="album", handler=AlbumHandler),)
TASK_HANDLERS = (Photos,)
