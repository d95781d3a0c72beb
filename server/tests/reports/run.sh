#!/usr/bin/env bash
# Runs check.py with pandas. Without an argument it only installs that.
set -euo pipefail
if [[ -n ${HOLDFAST_TEST_NO_TOOLS:-} ]]; then
    echo 'mark this test with #[ignore = "ci: needs Python and Node.js"]' >&2
    exit 1
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/../venv.sh" "$here")
(($# == 0)) || PYTHONDONTWRITEBYTECODE=1 exec "$python" "$here/check.py" "$@"
