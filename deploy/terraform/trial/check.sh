#!/usr/bin/env bash
# The checks of deploy/terraform that need neither an account nor an emulator.
# usage: check.sh lint|validate|test|scan
set -euo pipefail
# shellcheck source=deploy/terraform/trial/tools.sh
source "$(dirname "${BASH_SOURCE[0]}")/tools.sh"

work=$(mktemp -d -t holdfast-terraform.XXXXXX)
trap 'rm -rf "$work"' EXIT
isolate "$work"
copy_sources "$work/terraform"
cd "$work/terraform"

# usage: in_each COMMAND FOLDER...
in_each() {
    local folder status=0
    need_providers
    for folder in "${@:2}"; do
        echo "terraform $1: $folder" >&2
        terraform -chdir="$folder" init -backend=false >/dev/null && terraform -chdir="$folder" "$1" || status=1
    done
    return "$status"
}

case ${1:-} in
lint)
    need terraform tflint
    terraform fmt -check -diff -recursive
    tflint --recursive --config "$PWD/.tflint.hcl"
    python3 "$trial/waf.py"
    ;;
validate)
    in_each validate account environments/*/
    ;;
test)
    in_each test .
    ;;
scan)
    need trivy
    trivy config --skip-check-update --skip-version-check --disable-telemetry --cache-dir "$work/trivy" --quiet \
        --table-mode detailed --exit-code 1 .
    ;;
*)
    echo 'usage: check.sh lint|validate|test|scan' >&2
    exit 2
    ;;
esac
