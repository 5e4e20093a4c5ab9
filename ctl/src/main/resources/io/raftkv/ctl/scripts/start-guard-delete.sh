# shellcheck shell=sh
# Deletes the systemd drop-in $1.
set -eu
[ -e "$1" ] || exit 0
rm -- "$1"
sync -- "${1%/*}"
systemctl daemon-reload
