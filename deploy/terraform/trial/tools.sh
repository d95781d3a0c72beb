# shellcheck shell=bash
# Installs the tools of check.sh and run.sh, and keeps them away from AWS and from their makers' servers.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-dev
tools=$cache/terraform
trial=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
declare -A versions=(
    [terraform]=1.15.5 [tflint]=0.62.1 [trivy]=0.70.0
    [terraform-provider-aws]=6.46.0 [terraform-provider-http]=3.6.0 [terraform-provider-random]=3.9.0
)

# usage: need PACKAGE...
need() {
    local package missing=() verb=install
    for package; do
        compgen -G "$tools/conda-meta/$package-${versions[$package]}-*.json" >/dev/null ||
            missing+=("$package=${versions[$package]}")
    done
    ((${#missing[@]})) || return 0
    [[ -d $tools/conda-meta ]] || verb=create
    echo "installing ${missing[*]} into $tools" >&2
    micromamba "$verb" -y -q -p "$tools" -c conda-forge "${missing[@]}" >/dev/null
}

need_providers() {
    need terraform terraform-provider-{aws,http,random}
}

need_emulator() {
    local home=$cache/terraform-emulator
    if ! cmp -s "$trial/requirements.txt" "$home/requirements.txt"; then
        echo "installing the emulator into $home" >&2
        python3 -m venv "$home"
        "$home/bin/pip" install -q --disable-pip-version-check -r "$trial/requirements.txt"
        cp "$trial/requirements.txt" "$home"
    fi
    PATH=$home/bin:$PATH
}

# Terraform takes its providers from the installed packages, and no real credential is in reach.
# usage: isolate SCRATCH_FOLDER
isolate() {
    unset "${!AWS_@}" "${!TF_@}" "${!HOLDFAST_@}"
    printf 'provider_installation {\n  filesystem_mirror { path = "%s/plugins" }\n}\n' "$tools" >"$1/terraformrc"
    export PATH=$tools/bin:$PATH TF_CLI_CONFIG_FILE=$1/terraformrc TF_IN_AUTOMATION=1 TF_INPUT=0
    export CHECKPOINT_DISABLE=1 TFLINT_DISABLE_VERSION_CHECK=1 DO_NOT_TRACK=1
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=ap-southeast-1 AWS_ENDPOINT_URL=http://127.0.0.1:4566
    export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true
}

# Terraform writes beside its sources, so it works on a copy, without anybody's state or variables.
# usage: copy_sources FOLDER
copy_sources() {
    mkdir -p "$1"
    tar -C "$trial/.." --exclude=./trial --exclude=.terraform --exclude=.terraform.lock.hcl \
        --exclude='*.tfstate*' --exclude='*.tfvars' -c . | tar -C "$1" -x
}
