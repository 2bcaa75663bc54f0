"""`python -m benchmarks.segments [ROUNDS]`: the CPU time of commands that end their segments."""

import sys
from collections import defaultdict
from statistics import median

from benchmarks.databases import empty_database
from benchmarks.handlers.cases import Handler, HandlerCase, Rejections
from benchmarks.handlers.measure import ENTITY_COUNT, measure_cpu
from benchmarks.servers import servers

TRIGGER = """
    CREATE FUNCTION keep_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
    CREATE TRIGGER keep_row BEFORE UPDATE ON entities FOR EACH ROW EXECUTE FUNCTION keep_row()
"""
CASES = {
    "Plain": (Handler.PLAIN, ENTITY_COUNT, ""),
    "Plain, alone because of a trigger": (Handler.PLAIN, ENTITY_COUNT, TRIGGER),
    "Child rows": (Handler.CHILD_ROWS, ENTITY_COUNT, ""),
    "Child rows of one aggregate": (Handler.CHILD_ROWS, 1, ""),
}


def main(rounds: int = 3) -> None:
    seconds: dict[str, list[float]] = defaultdict(list)
    with servers(print) as running, empty_database(running):
        for _ in range(rounds):
            for name, (handler, entity_count, sql) in CASES.items():
                case = HandlerCase(handler, Rejections.NONE)
                seconds[name].append(measure_cpu(case, running, lambda _: None, entity_count, sql))
    for name, each in seconds.items():
        print(f"{name}: {median(each) * 1e6:,.0f} µs of CPU")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
