#!/usr/bin/env bash
# Runs a command beside a Kubernetes of one node, and removes that afterwards. Both run in namespaces
# of their own, without a route out. When the command ends, all processes and mounts end with it.
# usage: run.sh TOOLS COMMAND...      TOOLS is the folder of tools.sh; helm must be on the PATH
set -euo pipefail
((EUID == 0)) || { echo 'kube: a kubelet and its containers need root' >&2 && exit 1; }

tools=$(realpath "$1")
shift
TRIAL_DIR=$(mktemp -d -t holdfast-kube.XXXXXX)
libraries=$tools/debian/usr/lib/$(uname -m)-linux-gnu
export TRIAL_DIR CNI_PATH=$tools/debian/usr/lib/cni LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables
export PATH=$tools/debian/usr/sbin:$tools/debian/usr/bin:$PATH:/usr/sbin KUBERNETES_BIN=$tools/conda/bin

# The cgroups of containers are all that outlives the namespaces.
cgroups() { find /sys/fs/cgroup -depth -type d \( -name k8s.io -o -path '*/k8s.io/*' \); }
cgroups_before=$(cgroups)

clean_up() {
    # unshare ignores SIGTERM. Its death kills the first process of the namespace, and so all others.
    jobs -pr | xargs -r kill -KILL
    wait 2>/dev/null
    for _ in {1..20}; do
        { cgroups | grep -vxF -- "$cgroups_before" || true; } | xargs -r rmdir 2>/dev/null && break
        sleep 1
    done
    rm -rf --one-file-system "$TRIAL_DIR"
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP

unshare --net --mount --pid --fork --kill-child --mount-proc "$(dirname "${BASH_SOURCE[0]}")/node.sh" "$@" &
wait $!
