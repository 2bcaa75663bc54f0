# Regenerates the lock files after a change in pyproject.toml: pip install uv && sh lock.sh
set -eu
# ddd-component is left out, because pip cannot check the hash of a git URL. pyproject.toml pins its commit.
lock() {
    uv --quiet pip compile pyproject.toml "$@" --no-emit-package ddd-component --universal --python-version 3.15 \
        --generate-hashes --no-emit-index-url --no-emit-find-links --custom-compile-command "sh lock.sh" >/dev/null
}
lock --extra dev --output-file requirements-dev.lock
lock --constraint requirements-dev.lock --output-file requirements.lock
