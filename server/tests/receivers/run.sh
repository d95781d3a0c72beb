#!/usr/bin/env bash
# Receivers that others have written. `python` and `javascript` are the Standard Webhooks libraries: they read a list of
# {secret, headers, body} and print whether each is genuine. `smtp` is a mail server, and `scan` reads a PromptPay code.
# `stripe` is our own double of Stripe. Without an argument it only installs them: once, with pinned versions, outside the clone.
# `pdf` reads a PDF, and prints its text. `stripe-types` compares the double with Stripe's SDK.
# usage: run.sh [python | javascript | pdf | smtp ARGUMENTS... | scan PAYEE | stripe | stripe-types]
set -euo pipefail
if [[ -n ${HOLDFAST_TEST_NO_TOOLS:-} ]]; then
    echo 'mark this test with #[ignore = "ci: needs Python and Node.js"]' >&2
    exit 1
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
pins=$(cat "$here/package.json" "$here/requirements.txt" | sha256sum | cut -c1-12)
tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev/receivers-$pins
mkdir -p "$tools"
(
    # Tests start side by side.
    flock 9
    [[ ! -e $tools/READY ]] || exit 0
    echo "receivers: installing the pinned tools into $tools"
    cp "$here/package.json" "$tools/"
    (cd "$tools" && npm install --no-audit --no-fund --ignore-scripts --loglevel=error)
    python3 -m venv "$tools/venv"
    "$tools/venv/bin/pip" install -q --disable-pip-version-check --no-compile -r "$here/requirements.txt"
    touch "$tools/READY"
) 9>"$tools/lock" >&2 </dev/null
case ${1:-} in
python) exec "$tools/venv/bin/python" "$here/verify.py" ;;
javascript) NODE_PATH=$tools/node_modules exec node "$here/verify.cjs" ;;
pdf) exec "$tools/venv/bin/python" "$here/pdf.py" ;;
smtp) exec "$tools/venv/bin/python" "$here/smtp.py" "${@:2}" ;;
scan) NODE_PATH=$tools/node_modules exec "$tools/venv/bin/python" "$here/scan.py" "$2" ;;
stripe) exec "$tools/venv/bin/python" "$here/stripe_double.py" ;;
stripe-types) exec "$tools/venv/bin/python" "$here/stripe_types.py" ;;
esac
