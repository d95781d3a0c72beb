#!/usr/bin/env bash
# Drives the pages of a demo in Chromium. README.md beside this file explains the options and the harness.
# usage: run.sh BINARY [--only NAME] [--lang th|en] [--size phone|desktop] [--shots DIR] ... (see --help)
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

# Installs the packages of a folder's lock file: once, outside the clone. Prints where they are.
installed() {
    local name=$1 folder=$2 tools
    tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev/$name-$(sha256sum <"$folder/package-lock.json" | cut -c1-12)
    mkdir -p "$tools"
    (
        flock 9
        [[ ! -e $tools/READY ]] || exit 0
        echo "$name: installing the pinned tools into $tools"
        cp "$folder/package.json" "$folder/package-lock.json" "$tools/"
        cd "$tools" && npm ci --no-audit --no-fund --ignore-scripts --loglevel=error && touch READY
    ) 9>"$tools/lock" >&2 </dev/null || return
    echo "$tools"
}

HOLDFAST_BROWSER_TOOLS=$(installed browser "$here")
export HOLDFAST_BROWSER_TOOLS
if [[ " $* " == *' --measure '* ]]; then
    HOLDFAST_LIGHTHOUSE_TOOLS=$(installed lighthouse "$here/lighthouse")
    export HOLDFAST_LIGHTHOUSE_TOOLS
fi
# Chromium fails requests when an address of the machine changes, and a test of faults changes some where it may.
if [[ " $* " != *' --serve '* ]] && unshare --net ip link set lo up 2>/dev/null; then
    exec unshare --net sh -c 'ip link set lo up && exec node "$@"' sh "$here/harness/main.mjs" "$@"
fi
exec node "$here/harness/main.mjs" "$@"
