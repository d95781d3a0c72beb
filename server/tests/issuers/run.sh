#!/usr/bin/env bash
# Runs an issuer of tokens or an S3 that others have written, for testkit/src/outside.rs. Without an argument it only
# installs them: once, with pinned versions, outside the clone.
# usage: run.sh [cognito | code_flow | s3]
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev/issuers-$(sha256sum <"$here/requirements.txt" | cut -c1-12)
mkdir -p "$tools"
(
    # Tests start side by side.
    flock 9
    [[ ! -e $tools/READY ]] || exit 0
    echo "issuers: installing the pinned tools into $tools"
    python3 -m venv "$tools/venv"
    "$tools/venv/bin/pip" install -q --disable-pip-version-check --no-compile -r "$here/requirements.txt"
    touch "$tools/READY"
) 9>"$tools/lock" >&2
# Without the caller's proxies and AWS settings.
(($# == 0)) || exec env -i HOME="$tools" "$tools/venv/bin/python" "$here/$1.py"
