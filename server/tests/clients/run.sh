#!/usr/bin/env bash
# Outside tools against the served description and a live node: linters find no error, and clients that
# well-kept generators make of it compile, search, hold, book and cancel. `./dev clients` runs it.
# usage: run.sh BINARY [schemathesis EXAMPLES]
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
binary=$1
mode=${2:-} examples=${3:-}

# What the tools are, by their pinned versions; got once, outside the clone.
pins=$(cat "$here/package.json" "$here/requirements.txt" | sha256sum | cut -c1-12)
tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev/clients-$pins
if [[ ! -e $tools/READY ]]; then
    echo "clients: installing the pinned tools into $tools" >&2
    mkdir -p "$tools"
    cp "$here/package.json" "$tools/"
    (cd "$tools" && npm install --no-audit --no-fund --loglevel=error)
    python3 -m venv "$tools/venv"
    "$tools/venv/bin/pip" install -q --disable-pip-version-check -r "$here/requirements.txt"
    touch "$tools/READY"
fi
PATH=$tools/venv/bin:$tools/node_modules/.bin:$PATH
export REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true

work=$(mktemp -d)
node=
finish() {
    [[ -z $node ]] || { kill "$node" 2>/dev/null || true; wait "$node" 2>/dev/null || true; }
    rm -rf "$work"
}
trap finish EXIT

# Two ports that are free now.
read -r http ops < <(python3 -c '
import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(s.getsockname()[1] for s in sockets))')
"$binary" demo --hotels 10 --data-dir "$work/data" --http "127.0.0.1:$http" --ops "127.0.0.1:$ops" \
    >"$work/node.log" 2>&1 &
node=$!
curl -sf --retry 150 --retry-delay 1 --retry-all-errors -o /dev/null "http://127.0.0.1:$ops/readyz" || {
    cat "$work/node.log" >&2
    exit 1
}
export HOLDFAST_URL=http://127.0.0.1:$http
for role in guest partner admin; do
    token=$("$binary" token --role "$role" --sub "clients-$role" --data-dir "$work/data")
    export "HOLDFAST_${role^^}=$token"
done
cd "$work"
curl -sf "$HOLDFAST_URL/openapi.json" -o openapi.json

# Drives every operation from its description, as each role: `fuzz ARGS...`. Each operation must be answered 2xx at
# least once for whoever may make the call (hooks.py, world.py, reached.py).
fuzz() {
    local failed=0 role token
    for role in guest partner admin; do
        token=HOLDFAST_${role^^}
        echo "clients: schemathesis as $role"
        # What one role finds keeps none of the others from being asked.
        HOLDFAST_ROLE=$role SCHEMATHESIS_HOOKS=hooks PYTHONPATH=$here PYTHONDONTWRITEBYTECODE=1 \
            schemathesis --config-file "$here/schemathesis.toml" run openapi.json --url "$HOLDFAST_URL" \
            -H "Authorization: Bearer ${!token}" --seed 1 "$@" >"schemathesis-$role.log" 2>&1 || {
            cat "schemathesis-$role.log" >&2
            failed=1
        }
        grep -E '^ *[0-9]+ generated' "schemathesis-$role.log" || true
    done
    python3 "$here/reached.py" . >reached.log || failed=1
    ((failed == 0)) && [[ -z $mode ]] || cat reached.log
    return "$failed"
}

if [[ $mode == schemathesis ]]; then
    fuzz --max-examples "$examples"
    exit
fi

reader=$("$binary" token --role guest --sub clients-reader --data-dir "$work/data")
for page in start/api-tour.md guides/booking.md guides/retries.md; do
    echo "clients: docs/$page"
    # The first block of each page says where the node is.
    awk '/^```/ { within = ($0 == "```sh" && seen++); next } within' "$here/../../../docs/$page" >page.sh
    [[ -s page.sh ]]
    URL=$HOLDFAST_URL DATA=$work/data HOLDFAST=$binary GUEST=$reader bash -euxo pipefail page.sh >page.log 2>&1 || {
        cat page.log >&2
        exit 1
    }
done

echo 'clients: spectral'
printf 'extends: spectral:oas\n' >.spectral.yaml
spectral lint --fail-severity error --display-only-failures openapi.json
echo 'clients: redocly'
redocly lint --extends recommended openapi.json 2>redocly.log || {
    cat redocly.log >&2
    exit 1
}

echo 'clients: TypeScript'
mkdir ts && cp "$here/book.ts" ts/
ln -s "$tools/node_modules" node_modules
printf '{"type":"module"}\n' >package.json
openapi-typescript openapi.json -o ts/api.ts >/dev/null
tsc --strict --noEmitOnError --target es2022 --module nodenext --skipLibCheck --outDir ts/out ts/book.ts
node ts/out/book.js

echo 'clients: Python'
openapi-python-client generate --path openapi.json --output-path py --meta none --overwrite \
    >python.log 2>&1 || {
    cat python.log >&2
    exit 1
}
# It knows neither streams of lines nor CSV; that it leaves nothing else out is what counts.
left_out=$(grep '^WARNING' python.log | grep -vE 'parsing (GET|POST|PUT) /v1/(ari|admin/fx|hotels/.id./inventory/import) within' || true)
[[ -z $left_out ]] || {
    cat python.log >&2
    exit 1
}
mkdir -p modules && mv py modules/holdfast_client
PYTHONPATH=modules python3 -m compileall -q modules/holdfast_client
PYTHONPATH=modules "$tools/venv/bin/python" "$here/book.py"

# Without the phases that take minutes: `./dev soak doors` has them.
fuzz --phases examples
