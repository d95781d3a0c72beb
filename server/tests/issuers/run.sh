#!/usr/bin/env bash
# Runs an issuer of tokens or an S3 that others have written, for testkit/src/outside.rs. Without an argument it only
# installs them: once, with pinned versions, outside the clone.
# usage: run.sh [cognito | code_flow | s3]
set -euo pipefail
if [[ -n ${HOLDFAST_TEST_NO_TOOLS:-} ]]; then
    echo 'mark this test with #[ignore = "ci: needs Python and Node.js"]' >&2
    exit 1
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/../venv.sh" "$here")
# Without the caller's proxies and AWS settings.
(($# == 0)) || exec env -i HOME="${python%/venv/*}" "$python" "$here/$1.py"
