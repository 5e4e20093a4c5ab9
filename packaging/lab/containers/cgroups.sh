# shellcheck shell=bash
# The kubelet and Podman manage the root cgroup. They get a cgroup namespace, whose root is a new child of the caller's cgroup.

cgroups=()

is_cgroup_v2() { [[ -f /sys/fs/cgroup/cgroup.controllers ]]; }

create_cgroups() {
    local controllers path parent file
    while IFS=: read -r _ controllers path; do
        is_cgroup_v2 || controllers=${controllers:-unified}
        parent=/sys/fs/cgroup/${controllers#name=}$path
        # In version 2, a cgroup that contains processes cannot delegate controllers, unless it is the root.
        ! is_cgroup_v2 || parent=/sys/fs/cgroup
        [[ -d $parent ]] || continue
        mkdir -p "$parent/$LAB_NAME-$$"
        cgroups+=("$parent/$LAB_NAME-$$")
        [[ $controllers != cpuset ]] || for file in cpuset.cpus cpuset.mems; do
            cat "$parent/$file" >"${cgroups[-1]}/$file"
        done
    done </proc/self/cgroup
}

enter_cgroups() {
    local cgroup
    for cgroup in "${cgroups[@]}"; do echo "$BASHPID" >"$cgroup/cgroup.procs"; done
}

remove_cgroups() {
    local cgroup
    for cgroup in "${cgroups[@]}"; do find "$cgroup" -depth -type d -delete || true; done
}

# Replaces /sys with a read-only view of the current namespaces, in which only their cgroups are writable.
mount_private_sys() {
    local mounts target type options
    mounts=$(findmnt --noheadings --raw --submounts --output TARGET,FSTYPE,FS-OPTIONS /sys/fs/cgroup)
    umount --lazy /sys
    mount -t sysfs -o ro sysfs /sys
    while read -r target type options; do
        mount --mkdir -t "$type" -o "$options,rw" "$type" "$target"
    done <<<"$mounts"
    if is_cgroup_v2; then
        mkdir /sys/fs/cgroup/init
        echo $$ >/sys/fs/cgroup/init/cgroup.procs
        sed -E 's/\w+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
    fi
}
