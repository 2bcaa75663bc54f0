#!/bin/sh
# Writes all lock files anew. Called by `make lock`; needs a package index.
set -eu
cd "$(dirname "$0")/.."

folder="$(mktemp -d)"
trap 'rm -rf "$folder"' EXIT
.venv/bin/python -m venv "$folder"
"$folder/bin/python" -m pip -qq --disable-pip-version-check install uv

compile() {
    "$folder/bin/uv" --quiet pip compile "$@" --upgrade --universal --python-version 3.15 \
        --generate-hashes --no-emit-index-url --no-emit-find-links --custom-compile-command "make lock" >/dev/null
}
compile pyproject.toml --all-extras --output-file requirements-dev.lock
# With the very versions that are tested. The image serves the console, too.
compile pyproject.toml --extra console --constraint requirements-dev.lock --output-file requirements.lock
# What a new project begins with.
compile pyproject.toml --extra project --constraint requirements-dev.lock \
    --output-file worker/tooling/scaffold/project/requirements-dev.lock
# The lower bound of each library that users install, and the newest of all else that fits them.
compile pyproject.toml --extra catalog --extra project --extra tracing --resolution lowest-direct \
    --no-deps --output-file "$folder/lowest.txt"
echo 'anyio<4.15' >>"$folder/lowest.txt" # Later ones warn of the lowest starlette's test client.
echo import-linter >"$folder/excluded.txt" # The lint does not run there, and it needs a newer rich.
compile pyproject.toml --all-extras --constraint "$folder/lowest.txt" --no-annotate \
    --excludes "$folder/excluded.txt" --output-file requirements-lowest.lock
# An older pip wants `name[extra]` in the list, where that is what another package asks for.
compile tools/libraries/requirements.in --no-strip-extras --output-file tools/libraries/requirements.lock
