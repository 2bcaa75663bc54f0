"""Checks that the commands, schemas, handlers and tables of this project match each other."""

from worker import compose, read_settings


def test_the_component_can_be_built() -> None:
    compose(read_settings())
