from worker.testing import World

from shop.domain.album import Upload


def test_the_last_result_makes_the_album_ready(world: World) -> None:
    world.handle(Upload(album_id=7, photos=frozenset({"a.jpg", "b.jpg"})))
    for task in reversed(world.tasks):
        world.run_task(task)
    world.advance()
    assert [event.type for event in world.published[1:]] == ["album.Progressed", "album.Ready"]
