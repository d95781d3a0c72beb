#!/usr/bin/env bash
# Lints and renders the chart, and checks what it refuses. It needs helm, but no Kubernetes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
# Helm would otherwise ask the cluster of whoever runs this.
export KUBECONFIG=/dev/null

fail() {
    echo "chart: $*" >&2
    exit 1
}

# Sets `rendered` to the manifests, or to the reason for a refusal.
render() { rendered=$(helm template holdfast holdfast "$@" 2>&1); }
accepts() {
    rendered=$(helm lint --strict holdfast "$@" 2>&1) || fail "$rendered"
    render "$@" || fail "$rendered"
}
has() { [[ $rendered == *"$1"* ]] || fail "expected \"$1\" in: $rendered"; }
lacks() { [[ $rendered != *"$1"* ]] || fail "did not expect \"$1\" in: $rendered"; }
refuses() {
    ! render --set "$1" || fail "$1 is accepted"
    has "$2"
}

accepts
has "localhost/holdfast:$(sed -n 's/^version = "\(.*\)"/\1/p' ../../Cargo.toml)\""
has 'kind: Secret'
has 'kind: PodDisruptionBudget'

accepts --values everything.yaml
for kind in HorizontalPodAutoscaler Ingress ServiceMonitor; do has "kind: $kind"; done
has 'alert: HoldfastNoLeader'
lacks 'HoldfastProbeMissing'
lacks 'kind: Secret'

# The release e0886f9d refuses variables that it does not know.
accepts --set autopilot=false
for key in OPS_TOKEN CLUSTER_{AUTOPILOT,SEEDS,ADDRESS,ROLE,HOLD_VERSIONS}; do lacks "HOLDFAST_$key"; done

refuses voters.replicas=4 '1, 3, 5, 7, 9'
refuses voter.replicas=3 'not allowed'
refuses clusterId=beef 'does not match pattern'
refuses backup.to=file:///tmp/backup 'does not match pattern'
refuses backup.to=file:///var/backups/holdfast/first 'needs backup.existingClaim'
refuses restore.from=s3://bucket/first,backup.to=s3://bucket/second 'needs a new clusterId'
refuses autopilot=false,learners.replicas=1 'need autopilot'
refuses ingress.enabled=true 'needs ingress.host'
