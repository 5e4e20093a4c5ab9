# shellcheck shell=sh
# Writes a systemd drop-in atomically. Arguments: PATH TEXT
set -eu
umask 022
mkdir -p -- "${1%/*}"
printf %s "$2" >"$1.part"
sync -- "$1.part"
mv -fT -- "$1.part" "$1"
sync -- "${1%/*}" "${1%/*/*}"
systemctl daemon-reload
