# shellcheck shell=sh
# Restores the files that a recovery kit replaced. Arguments: ASIDE_DIRECTORY FILE...
set -eu; aside=$1; shift
if [ -d "$aside" ]; then
    for file; do
        rm -f -- "$file"
        [ ! -e "$aside$file" ] && [ ! -L "$aside$file" ] || cp -a -- "$aside$file" "$file"
    done
    sync -f -- "$aside"
    mv -T -- "$aside" "$aside.part"
fi
rm -rf -- "$aside.part"
systemctl daemon-reload
