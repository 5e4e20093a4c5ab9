# Puts etcd 3.5 or later on the PATH. Debian 12 packages only 3.4, so Debian 13's packages are unpacked into a cache
# directory, without changing the system's apt configuration. Sourced by clusters.sh.
# shellcheck shell=bash
etcd_cache=${XDG_CACHE_HOME:-$HOME/.cache}/raftkv/etcd

has_current_etcd() { etcd --version 2>/dev/null | grep -E '^etcd Version: (3\.([5-9]|[1-9][0-9])|[4-9])' >/dev/null; }

download_etcd() (
    mkdir -p "$etcd_cache" && staging=$(mktemp -d "$etcd_cache/download.XXXXXX") && CDPATH='' cd "$staging" || exit
    trap 'rm -rf "$staging"' EXIT
    mkdir lists
    echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list
    apt=(apt-get -qq -o "Dir::Etc::SourceList=$staging/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::Cache=$staging"
        -o "Dir::State::Lists=$staging/lists" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
    "${apt[@]}" update && "${apt[@]}" download etcd-server etcd-client &&
        dpkg -x etcd-server_*.deb files && dpkg -x etcd-client_*.deb files && mv files/usr/bin/* "$etcd_cache"
)

has_current_etcd || PATH=$etcd_cache:$PATH
has_current_etcd || { echo "downloading etcd into $etcd_cache" >&2 && download_etcd && hash -r && has_current_etcd; } ||
    { echo "cannot download etcd: put etcd and etcdctl 3.5 or later on the PATH" >&2; exit 1; }
