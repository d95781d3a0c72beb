#!/usr/bin/env bash
# One step of `./dev image`. Images, containers and volumes are kept apart from this machine's own,
# because the stand-ins have the names of real images. A step that fails ends with 1.
# stand_ins needs ministack on the PATH, and the programs that WEED and MAILPIT name.
# usage: step.sh stand_ins | build [BINARY] | alone | files | week TRANSCRIPT
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

store=/var/cache/holdfast-image work=$(mktemp -d)
export CONTAINERS_CONF=$store/containers.conf CONTAINERS_STORAGE_CONF=$store/storage.conf
export BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker
# We run health checks ourselves, so podman needs no timers of systemd.
export DISABLE_HC_SYSTEMD=true

fail() {
    echo "image: $*" >&2
    exit 1
}

open_store() {
    mkdir -p "$store"
    cat >"$CONTAINERS_CONF" <<CONF
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
tmp_dir = "/run/holdfast-image/libpod"
[network]
network_backend = "netavark"
network_config_dir = "$store/networks"
CONF
    cat >"$CONTAINERS_STORAGE_CONF" <<CONF
[storage]
driver = "overlay"
graphroot = "$store/storage"
runroot = "/run/holdfast-image/storage"
CONF
    podman info >/dev/null || fail 'podman cannot use its storage: this kernel may forbid overlay mounts'
}

# Removes all that runs in our store; its images stay for the next time.
clear_store() {
    podman rm --all --force --depend --time 0
    podman pod rm --all --force
    podman volume rm --all --force
    podman network prune --force
    podman image prune --force
} >/dev/null 2>&1

# Repeats a command until it succeeds, for three minutes at most; shows its last output.
soon() {
    local until=$((SECONDS + 180)) said failed=0
    until said=$("$@" 2>&1); do
        ((SECONDS < until)) || { failed=1 && break; }
        sleep 1
    done
    [[ -z $said ]] || echo "$said"
    return "$failed"
}

# The full name of an image that the deployment uses.
named() { grep -ohm 1 "docker.io/[a-z]*/$1:[^ ]*" deploy/docker/Dockerfile deploy/compose.yaml; }

stand_in() {
    podman image exists "$(named "$1")" ||
        buildah bud --pull-never --build-arg "BASE=$(named debian)" --target "$1" -t "$(named "$1")" \
            "${@:2}" deploy/trial >"$work/log" 2>&1 || fail "cannot build $1: $(tail "$work/log")"
}

stand_ins() {
    if ! podman image exists "$(named debian)"; then
        mmdebstrap --quiet --variant=apt bookworm "$work/debian.tar"
        podman import --quiet --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' \
            "$work/debian.tar" "$(named debian)" >/dev/null
    fi
    stand_in postgres
    stand_in prometheus
    stand_in seaweedfs -v "$WEED:/program:ro"
    stand_in mailpit -v "$MAILPIT:/program:ro"
    if ! podman image exists "$(named ministack)"; then
        # The pip of this machine knows the way to the index. 3.11 is the Python of the stand-in.
        "$(dirname "$(realpath "$(command -v ministack)")")/pip" install -q --disable-pip-version-check \
            --python-version 3.11 --only-binary :all: --target "$work/packages" \
            "ministack==$(named ministack | cut -d : -f 2)"
        stand_in ministack -v "$work/packages:/packages:ro"
    fi
}

build() {
    local from=(--build-arg PROGRAM=prebuilt "$work")
    if [[ -n $1 ]]; then
        cp "$1" "$work/holdfast"
    else
        stand_in rust -v "$(rustc --print sysroot):/toolchain:ro"
        cargo fetch --locked
        from=(--build-arg PROGRAM=compiled --build-arg "HOLDFAST_COMMIT=$(git rev-parse --short=8 HEAD)"
            -v "${CARGO_HOME:-$HOME/.cargo}/registry:/usr/local/cargo/registry" .)
    fi
    buildah bud --pull-never -f "$PWD/deploy/docker/Dockerfile" -t localhost/holdfast "${from[@]}"
    podman images localhost/holdfast
}

# What the image promises, with its own defaults.
alone() {
    podman run -d --name alone --read-only --read-only-tmpfs=false --cap-drop ALL \
        -p 127.0.0.1::8080 localhost/holdfast >/dev/null ||
        fail 'cannot run a container: this kernel may forbid namespaces, cgroups or a bridge'
    soon podman healthcheck run alone || fail "the health check fails: $(podman logs alone 2>&1)"
    [[ $(stat -c %u "/proc/$(podman inspect -f '{{.State.Pid}}' alone)") != 0 ]] || fail 'it runs as root'
    podman export alone | tar -t >"$work/files"
    ! grep -E 'bin/.*sh$|zoneinfo|localtime' "$work/files" || fail 'it has a shell or zone data'
    deploy/trial/zones.sh "http://$(podman port alone 8080)" podman exec alone holdfast
    podman stop alone >/dev/null
    [[ $(podman inspect -f '{{.State.ExitCode}}' alone) == 0 ]] || fail 'it does not stop in order'
}

# Debian 12's podman lets the bridge change its hardware address as containers come and go. The others
# then reach no name server for most of a minute. An address that was set stays.
steady_network() {
    podman network create holdfast_default
    podman run -d --name anchor --network holdfast_default "$(named debian)" sleep infinity
    ip link set "$(podman network inspect -f '{{.NetworkInterface}}' holdfast_default)" \
        address 02:00:00:00:74:00
} >/dev/null

files() {
    steady_network
    export -f soon
    deploy/trial/files.sh
}

# Runs the `console` blocks of a page of the manual, and writes the page with today's output.
week() {
    local page=docs/operating/week.md line command in_block='' commands=0
    mkdir -p "$(dirname "$1")"
    steady_network
    while IFS= read -r -u 3 line; do
        [[ $line != '```' ]] || in_block=''
        if [[ -z $in_block ]]; then
            echo "$line"
            [[ $line != '```console' ]] || in_block=1
        elif [[ $line == '$ '* ]]; then
            command=${line#'$ '} commands=$((commands + 1))
            while [[ $line == *[\\\|] ]] && IFS= read -r -u 3 line; do command+=$'\n'$line; done
            echo "\$ $command" >&2
            eval "$command" >"$work/output" 2>&1 </dev/null || week_failed
            cat "$work/output" >&2
            echo "\$ $command"
            sed 's/ *$//' "$work/output"
        fi
    done 3<"$page" >"$1"
    ((commands)) || fail "$page has no operator's week"
    echo "image: $commands commands passed. To keep their output: cp $1 $page" >&2
}

week_failed() {
    local container
    for container in $(podman ps --all --format '{{.Names}}'); do
        podman logs --tail 5 "$container" 2>&1 | sed "s/^/$container: /"
    done >&2
    fail "\`$command\` failed: $(cat "$work/output")"
}

trap 'failed=$?; clear_store || true; rm -rf "$work"; exit $((failed > 0))' EXIT
open_store
clear_store || true
"$@"
