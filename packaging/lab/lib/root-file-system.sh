# shellcheck shell=bash
# The root file system that all hosts of one Debian release share, made once and kept until "down --purge".

# Install only the packages that the tests need, because the first test waits for the installation.
PACKAGES=systemd,systemd-sysv,dbus,openssh-server,openssh-client,default-jre-headless,curl,jq,iproute2,iputils-ping,cron,\
sudo,procps,rpm${LAB_PACKAGES:+,$LAB_PACKAGES}

# Completes the agent's class archive once, as raftkv-prepare.service would on each host.
PREINSTALLATION='dpkg -i /mnt/*.deb
rm -f /etc/systemd/system/*.wants/raftkv.service
[ ! -d /usr/lib/raftkv-agent ] || /usr/lib/raftkv-agent/class-archive /usr/lib/raftkv-agent cluster'

root_file_system() { # root_file_system SUITE: prints its directory
    local directory
    directory=$LAB_STATE/base-$(echo "$1 $PACKAGES" | sha256sum | cut -c1-12)
    [[ -d $directory ]] || make_root_file_system "$directory" "$1"
    echo "$directory"
}

make_root_file_system() { # make_root_file_system DIRECTORY SUITE
    local new=$1.part log=$LAB_STATE/mmdebstrap.log
    rm -rf "$new"
    nice -n 10 mmdebstrap --quiet --mode=root --variant=minbase --include="$PACKAGES" \
        --aptopt='APT::Install-Recommends "false"' --dpkgopt=force-unsafe-io \
        --format=directory "$2" "$new" >"$log" 2>&1 || {
        tail -20 "$log" >&2
        die "mmdebstrap failed, see $log"
    }
    rm -f "$new"/etc/ssh/ssh_host_* "$new/usr/sbin/policy-rc.d"
    # Create one user with sudo and one unprivileged user.
    chroot "$new" useradd -m -s /bin/bash deploy
    chroot "$new" useradd -m -s /bin/bash guest
    echo "deploy ALL=(ALL) NOPASSWD: ALL" >"$new/etc/sudoers.d/deploy"
    chmod 440 "$new/etc/sudoers.d/deploy"
    mv "$new" "$1"
}

# Prints the overlay layers of a host: LAB_PREINSTALL on top of the root file system. Only the latest such layer is kept.
with_preinstalled_packages() { # with_preinstalled_packages ROOT-FILE-SYSTEM
    local files layer new=$1.install status=0
    [[ $LAB_PREINSTALL ]] || { echo "$1" && return; }
    IFS=, read -ra files <<<"$LAB_PREINSTALL"
    layer=$1+$(cat "${files[@]}" | sha256sum | cut -c1-12)
    if [[ ! -d $layer ]]; then
        umount "$new/root" 2>/dev/null || true # after an interrupted run
        rm -rf --one-file-system "$1"+* "$new"
        mkdir -p "$new"/{upper,work,root,packages}
        cp "${files[@]}" "$new/packages" || die "cannot read LAB_PREINSTALL"
        mount -t overlay "$LAB_NAME-install" -o "lowerdir=$1,upperdir=$new/upper,workdir=$new/work" "$new/root"
        unshare --mount --net --pid --fork --mount-proc="$new/root/proc" sh -c \
            'ip link set lo up && mount --rbind /dev "$0/root/dev" && mount --bind "$0/packages" "$0/root/mnt" &&
                exec chroot "$0/root" env -i PATH=/usr/sbin:/usr/bin "$@"' "$new" \
            sh -ec "$PREINSTALLATION" >"$new/log" 2>&1 </dev/null || status=$?
        umount "$new/root"
        ((status == 0)) || die "the packages cannot be installed, see $new/log"
        mv "$new/upper" "$layer"
        rm -rf --one-file-system "$new"
    fi
    echo "$layer:$1"
}
