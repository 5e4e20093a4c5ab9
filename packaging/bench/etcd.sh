# Puts etcd 3.5 or later on the PATH. Debian 12 packages only 3.4, so Debian 13's packages are unpacked into a cache
# directory. Sourced by clusters.sh.
# shellcheck shell=bash
etcd_cache=${XDG_CACHE_HOME:-$HOME/.cache}/raftkv/etcd

has_current_etcd() { etcd --version 2>/dev/null | grep -E '^etcd Version: (3\.([5-9]|[1-9][0-9])|[4-9])' >/dev/null; }

download_etcd() {
    # shellcheck source=../debian13.sh
    . "$(dirname "${BASH_SOURCE[0]}")/../debian13.sh"
    unpack_debian13 "$etcd_cache/download" etcd-server etcd-client &&
        mv "$etcd_cache"/download/usr/bin/* "$etcd_cache" && rm -r "$etcd_cache/download"
}

has_current_etcd || PATH=$etcd_cache:$PATH
has_current_etcd || { echo "downloading etcd into $etcd_cache" >&2 && download_etcd && hash -r && has_current_etcd; } ||
    { echo "cannot download etcd: put etcd and etcdctl 3.5 or later on the PATH" >&2; exit 1; }
