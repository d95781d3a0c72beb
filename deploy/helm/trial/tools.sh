#!/usr/bin/env bash
# Puts a control plane, a kubelet and a container runtime into a folder, unless they are there.
# Debian's packages are only unpacked, because installing them would start services.
# usage: tools.sh FOLDER
set -euo pipefail
tools=$1

if [[ ! -x $tools/conda/bin/kubelet ]]; then
    # Later kubelets refuse a machine with cgroup v1.
    micromamba create -y -q -p "$tools/conda" -c conda-forge \
        kubernetes-{server,node,client}=1.34.3 etcd=3.4.16 coredns=1.8.4 >/dev/null
fi

if [[ ! -d $tools/debian ]]; then
    work=$(mktemp -d -p "$tools")
    trap 'rm -rf "$work"' EXIT
    cd "$work"
    mkdir -p lists/partial
    apt=(apt-get -qq -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o APT::Sandbox::User=root)
    packages=(containerd runc containernetworking-plugins iptables)
    "${apt[@]}" update
    mapfile -t libraries < <("${apt[@]}" install --simulate --no-install-recommends "${packages[@]}" |
        awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }')
    "${apt[@]}" download "${packages[@]}" "${libraries[@]}"
    for package in *.deb; do dpkg-deb -x "$package" debian; done
    for program in iptables{,-save,-restore}; do ln -s xtables-legacy-multi "debian/usr/sbin/$program"; done
    mv debian "$tools/debian"
fi
