#!/usr/bin/env bash
# Runs the Locust scenario against a demo on free ports, or against URL; for `./dev load`.
# usage: run.sh BINARY [URL]
set -euo pipefail
holdfast=$1 work=$(mktemp -d)

# usage: load URL TOKEN_FLAG [LOCUST_FLAG]
load() {
    for guest in {1..400}; do
        "$holdfast" token "$2" --role guest --sub "load-$guest" --ttl-s 900
    done >"$work/tokens"
    echo 'load: running for two minutes' >&2
    PYTHONDONTWRITEBYTECODE=1 locust --locustfile "$(dirname "$0")/locustfile.py" --headless \
        --only-summary --loglevel ERROR --host "$1" --tokens "$work/tokens" "${@:3}" </dev/null
}

if (($# > 1)); then
    trap 'rm -rf "$work"' EXIT
    load "${2%/}" --from-variables --remote
    exit
fi

"$holdfast" demo --data-dir "$work/data" --http 127.0.0.1:0 --ops 127.0.0.1:0 >/dev/null &
demo=$!
trap 'kill "$demo" 2>/dev/null && wait "$demo"; rm -rf "$work"' EXIT

url() { jq -r "\"http://\" + .$1" "$work/data/addresses.json"; }

until { curl -sf -m 5 "$(url ops)/readyz"; } >/dev/null 2>&1; do
    if ! kill -0 "$demo" 2>/dev/null || ((SECONDS > 600)); then
        echo 'load: the demo did not become ready' >&2
        exit 1
    fi
    sleep 1
done
load "$(url http)" --data-dir="$work/data"
