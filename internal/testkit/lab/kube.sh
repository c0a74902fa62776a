#!/usr/bin/env bash
# kube.sh: install kube-apiserver, kubectl and etcd from conda-forge for the tests of Kubernetes, and print their directory.
# It needs micromamba, and does nothing if they are there.
set -euo pipefail
dir=${GALERATOP_LAB_RELEASES:-/var/cache/galeratop-lab}/kube
if ! [ -x "$dir/bin/kube-apiserver" ] || ! [ -x "$dir/bin/kubectl" ] || ! [ -x "$dir/bin/etcd" ]; then
  command -v micromamba >/dev/null || { echo "kube.sh needs micromamba; or put kube-apiserver, kubectl and etcd on PATH" >&2; exit 1; }
  if ! mkdir -p "${dir%/*}" 2>/dev/null || ! [ -w "${dir%/*}" ]; then
    sudo install -d -o "$(id -u)" "$dir"
  fi
  micromamba create --quiet --yes --prefix "$dir" --override-channels --channel conda-forge kubernetes-server kubernetes-client etcd >&2
fi
echo "$dir/bin"
