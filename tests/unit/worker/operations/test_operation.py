from tests.support.replay_scenario import World as World  # noqa  TEMPORARY
