# shellcheck shell=bash
# Configures Podman so that it shares no state with the machine's own containers.

configure_podman() { # configure_podman DIRECTORY
    export CONTAINERS_CONF=$1/containers.conf CONTAINERS_STORAGE_CONF=$1/storage.conf
    mkdir -p "$1/networks"
    cat >"$CONTAINERS_STORAGE_CONF" <<TOML
[storage]
driver = "overlay"
graphroot = "$1/storage"
runroot = "$1/run"
TOML
    # crun rejects hybrid cgroups, and Podman's default limits can exceed the hard limits.
    cat >"$CONTAINERS_CONF" <<TOML
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
dns_options = ["timeout:1", "attempts:1"]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "$1/tmp"
[network]
network_backend = "netavark"
network_config_dir = "$1/networks"
TOML
}
