"""`python -m benchmarks.deadlines`: only the part `deadlines` of the benchmark."""

from dataclasses import replace

import click

from benchmarks.__main__ import measure_and_print
from benchmarks.settings import read_settings


@click.command()
def main() -> None:
    """Measure commands that each set a deadline, beside the same commands without one.

    The environment variables ROUNDS, COMMANDS and ENTITIES change the size.
    """
    measure_and_print(replace(read_settings(), parts=("deadlines",)))


if __name__ == "__main__":
    main()
