# shellcheck shell=sh
# Prints each snapshot's path, file list with sizes, and manifest, each terminated by NUL.
# Arguments: DATA_DIRECTORY MANIFEST_NAME
[ ! -e "$1" ] || ls -- "$1" >/dev/null || exit
for snapshot in "$1"/snapshots/snapshot-*; do
    [ -d "$snapshot" ] || continue
    printf '%s\0' "$snapshot"
    find "$snapshot" -type f -printf '%P %s\n'
    printf '\0'
    cat -- "$snapshot/$2" | tr -d '\0'
    printf '\0'
done
