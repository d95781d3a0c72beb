#!/usr/bin/env bash
# Runs a module of this folder with botocore, which is installed the first time.
# usage: run.sh MODULE [ARGUMENT...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

export HOLDFAST_DEV_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev
botocore=1.45.8
home=$HOLDFAST_DEV_CACHE/botocore-$botocore
if [[ ! -f $home/READY ]]; then
    python3 -m venv "$home"
    "$home/bin/pip" install -q --disable-pip-version-check "botocore==$botocore"
    touch "$home/READY"
fi
PYTHONPATH=$PWD/deploy exec "$home/bin/python" -B -u -m "delivery.$1" "${@:2}"
