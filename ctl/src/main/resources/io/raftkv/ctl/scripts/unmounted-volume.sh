# shellcheck shell=sh
# Prints "unmounted=FILE MOUNT_POINT" if /etc/fstab or a mount unit declares a volume that would contain the path $1, but
# the volume is not mounted.
point=$(readlink -m -- "$1")
while [ "${point:-/}" != / ] && ! findmnt --mountpoint "$point" >/dev/null 2>&1; do
    declared=$(grep -lsxF -e "Where=$point" -e "Where=$point/" /etc/systemd/system/*.mount | head -n 1)
    ! findmnt --fstab --mountpoint "$point" >/dev/null 2>&1 || declared=/etc/fstab
    if [ -n "$declared" ]; then
        printf 'unmounted=%s %s\n' "$declared" "$point"
        break
    fi
    point=${point%/*}
done
