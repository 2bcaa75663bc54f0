#!/bin/sh
# Sets up a virtual environment. Called by `make`, with the lock file and the folder (.venv).
set -eu
cd "$(dirname "$0")/.."
venv="${2:-.venv}"

fail() {
    echo "make setup: $1" >&2
    exit 1
}

log="$(mktemp)"
trap 'rm -f "$log"' EXIT

# Runs what may take minutes, and shows every 3 seconds what it said last. First argument: its name.
step() {
    name="$1"
    shift
    echo "$name ..."
    # In the background is what shows, as only the foreground gets Ctrl-C.
    (
        seconds=0
        while sleep 3 >/dev/null 2>&1 && kill -0 $$; do
            seconds=$((seconds + 3))
            printf '%5d s  %.80s\n' "$seconds" "$(grep -v ^WARNING "$log" | tail -n 1)"
        done
    ) 2>/dev/null &
    status=0
    "$@" >"$log" 2>&1 </dev/null || status=$?
    { kill $! && wait $!; } 2>/dev/null || true
    [ "$status" -eq 0 ] || { tail -n 20 "$log" >&2 && fail "this failed: $name"; }
}

new_enough() {
    "$1" -c 'import sys; sys.exit(sys.version_info < (3, 15))' >/dev/null 2>&1
}

find_python() {
    for name in ${PYTHON3:-} python3.15 python3; do
        if new_enough "$name"; then
            command -v "$name"
            return
        fi
    done
    fail "Python 3.15 or newer is needed; install it, or name it: make setup PYTHON3=/path/to/python3"
}

# Debian and Ubuntu keep a part of the venv module in a package of its own.
ensure_venv() {
    "$1" -c 'import ensurepip' >/dev/null 2>&1 && return
    package="$(basename "$1")-venv"
    if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
        fail "$1 cannot make virtual environments; install its venv module (on Debian: $package)"
    fi
    step "Looking for $package with apt-get" apt-get -qq update
    step "Installing $package" env DEBIAN_FRONTEND=noninteractive \
        apt-get -qq install --yes --no-install-recommends "$package"
}

if ! new_enough "$venv/bin/python"; then
    python="$(find_python)"
    ensure_venv "$python"
    step "Setting up $venv with $("$python" --version)" "$python" -m venv --clear "$venv"
fi

# As a module: the pip script breaks when the clone moves, or when its path is too long or has spaces.
install() {
    "$venv/bin/python" -m pip --disable-pip-version-check --no-input install --progress-bar off "$@"
}
step "Installing the $(grep -c '^[^ #].*==' "$1") packages of $1" install --require-hashes --requirement "$1"
if [ "$1" != requirements.lock ]; then # what builds the project is not in that one
    step "Installing the project" install --no-deps --no-build-isolation --editable .
fi
