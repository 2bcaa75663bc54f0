#!/bin/sh
# Prints the path of a Python whose version is the argument. A missing one comes from conda-forge.
set -eu
version="$1"
folder="${XDG_CACHE_HOME:-$HOME/.cache}/ddd-component/python-$version"

for python in "python$version" "$folder/bin/python"; do
    if "$python" -c '' 2>/dev/null; then
        command -v "$python"
        exit
    fi
done
if ! command -v micromamba >/dev/null; then
    echo "Python $version was not found. Install it as python$version, or install micromamba." >&2
    exit 1
fi
micromamba create --quiet --yes --prefix "$folder" --channel conda-forge "python=$version" >&2
echo "$folder/bin/python"
