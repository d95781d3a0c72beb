#!/usr/bin/env bash
# Runs the drills in a scratch folder, which stays if one fails. `./dev drill` installs what they need:
# PostgreSQL, haproxy and ministack on the PATH, and the programs that WEED and MAILPIT name.
# usage: run.sh BINARY [DRILL...]
set -euo pipefail
deploy=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")

TRIAL_DIR=$(mktemp -d -t holdfast-drill.XXXXXX)
# PostgreSQL does not run as root, and its user must get to its folders.
chmod 711 "$TRIAL_DIR"
export TRIAL_DIR PYTHONPATH=$deploy:$deploy/helm/trial
exec python3 -B -m drill "$@"
