# shellcheck shell=sh
# Restores the certificates that were set aside. Arguments: ASIDE_DIRECTORY NODE_FILE CA_FILE
set -eu; aside=$1; own=$2; shift
if [ -d "$aside" ]; then
    rm -f -- "$@"
    cp -a -- "$aside"/* "${own%/*}" 2>/dev/null || [ -z "$(ls -A -- "$aside")" ]
    sync -f -- "$aside"
    mv -T -- "$aside" "$aside.part"
fi
rm -rf -- "$aside.part"
