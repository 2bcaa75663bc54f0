"""The command line of shop, also available through `python -m`."""

import os

import worker


def main() -> None:
    """Run the command line with this project's aggregates."""
    os.environ["AGGREGATES"] = "shop.component"
    worker.main()


if __name__ == "__main__":
    main()
