# shellcheck shell=sh
# Copies the files that a recovery kit replaces. Arguments: ASIDE_DIRECTORY FILE...
set -eu; aside=$1; shift
if [ ! -d "$aside" ]; then
    # shellcheck disable=SC2174 # only the last directory is meant to be private
    mkdir -p -m 700 -- "$aside.part"
    # With an absolute path, cp --parents fails in coreutils 9.1.
    for file; do [ ! -e "$file" ] || (cd / && cp -a --parents -- "${file#/}" "$aside.part"); done
    sync -f -- "$aside.part"
    mv -T -- "$aside.part" "$aside"
fi
umask 022
for file; do mkdir -p -- "${file%/*}"; done
sync -f -- "$aside"
