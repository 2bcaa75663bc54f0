# Lints and tests each commit. The steps are plain shell commands, which you can copy to another CI.
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with: {python-version: "3.15"}
      - run: |
          python3 -m venv .venv
          . .venv/bin/activate
          pip install --require-hashes --requirement requirements-dev.lock
          pip install --no-deps --no-build-isolation "$(grep -oE 'ddd-component( @ |==)[^"]*' pyproject.toml)" --editable .
          pip check
          ruff format --check
          ruff check
          mypy
          pytest
