"""A worker that raises a low-water mark after 20 ids, so that a few rows show its effects."""

from persistence.engine import marks
from worker.cli import main

if __name__ == "__main__":
    marks.MIN_IDS_TO_ADVANCE_LOW_WATER_MARK = 20
    main()
