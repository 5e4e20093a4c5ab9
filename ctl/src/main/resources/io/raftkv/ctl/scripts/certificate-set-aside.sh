# shellcheck shell=sh
# Moves the previous certificates aside. Arguments: ASIDE_DIRECTORY NODE_FILE CA_FILE
set -eu; aside=$1; own=$2; shift
if [ ! -d "$aside" ]; then
    [ -d "${own%/*}" ] || mkdir -m 755 -- "${own%/*}"
    [ -d "$aside.part" ] || mkdir -m 700 -- "$aside.part"
    for file; do [ ! -e "$file" ] || cp -a -- "$file" "$aside.part"; done
    sync -f -- "$aside.part"
    mv -T -- "$aside.part" "$aside"
    sync -- "${own%/*}"
fi
rm -f -- "$@"
