#!/usr/bin/env bash
# Runs the trial beside an emulator of AWS, in namespaces of their own that have only a loopback
# address. When it ends, all its processes and files end with it.
# usage: run.sh BINARY     every step
#        run.sh --shell    a shell, in which `staging.py BINARY STEP...` runs single steps
set -euo pipefail
(($# == 1)) || { echo 'usage: run.sh BINARY | --shell' >&2 && exit 2; }
((EUID == 0)) || { echo 'cloud: the namespaces of the trial need root' >&2 && exit 1; }

if (($$ == 1)); then
    ip link set lo up
    # The provider puts the account before the host of S3 Control. The steps add more names.
    echo '127.0.0.1 localhost 000000000000.localhost' >"$TRIAL_DIR/hosts"
    mount --bind "$TRIAL_DIR/hosts" /etc/hosts
    # With a Docker at hand, the emulator would start containers.
    env -C "$TRIAL_DIR" TMPDIR="$TRIAL_DIR" BIND_HOST=127.0.0.1 SFTP_ENABLED=0 IOT_MTLS_ENABLED=0 \
        DOCKER_HOST="unix://$TRIAL_DIR/none" MINISTACK_REGION="$AWS_REGION" ministack >"$TRIAL_DIR/emulator.log" 2>&1 &
    if [[ $1 == --shell ]]; then bash; else staging.py "$1"; fi
    exit
fi

# shellcheck source=deploy/terraform/trial/tools.sh
source "$(dirname "${BASH_SOURCE[0]}")/tools.sh"
need_providers
need_emulator

clean_up() {
    # unshare ignores SIGTERM. Its death kills the first process of the namespace, and so all others.
    jobs -pr | xargs -r kill -KILL
    wait 2>/dev/null
    rm -rf --one-file-system "$TRIAL_DIR"
}
TRIAL_DIR=$(mktemp -d -t holdfast-cloud.XXXXXX)
trap clean_up EXIT
trap 'exit 130' INT TERM HUP
# PostgreSQL runs as another user.
chmod o+x "$TRIAL_DIR"
isolate "$TRIAL_DIR"
copy_sources "$TRIAL_DIR/terraform"
export TRIAL_DIR PATH=$trial:$PATH:/usr/sbin PYTHONDONTWRITEBYTECODE=1

namespaces=(unshare --net --mount --pid --fork --kill-child --mount-proc "$trial/run.sh" "$1")
if [[ $1 == --shell ]]; then
    "${namespaces[@]}"
else
    "${namespaces[@]}" &
    wait $!
fi
