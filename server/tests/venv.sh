#!/usr/bin/env bash
# Installs the requirements.txt of a folder of the tests: once, with pinned versions, outside the clone.
# Prints where its Python is.
# usage: venv.sh FOLDER
set -euo pipefail
name=$(basename "$1") requirements=$1/requirements.txt
tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev/$name-$(sha256sum <"$requirements" | cut -c1-12)
mkdir -p "$tools"
(
    # Tests start side by side.
    flock 9
    [[ ! -e $tools/READY ]] || exit 0
    echo "$name: installing the pinned tools into $tools"
    python3 -m venv "$tools/venv"
    "$tools/venv/bin/pip" install -q --disable-pip-version-check --no-compile -r "$requirements"
    touch "$tools/READY"
) 9>"$tools/lock" >&2
echo "$tools/venv/bin/python"
