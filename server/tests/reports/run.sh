#!/usr/bin/env bash
# Runs check.py with pandas. Without an argument it only installs that.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/../venv.sh" "$here")
(($# == 0)) || PYTHONDONTWRITEBYTECODE=1 exec "$python" "$here/check.py" "$@"
