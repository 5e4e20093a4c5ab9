# shellcheck shell=sh
# Deletes the copies that equal the current or the packaged file, because a copied secret would survive rotation.
# Arguments: ASIDE_DIRECTORY FILE...
set -eu; aside=$1; shift
[ -d "$aside" ] || exit 0
for file; do
    if cmp -s -- "$aside$file" "$file" || cmp -s -- "$aside$file" "/usr/lib/raftkv-agent/etc/${file##*/}"; then
        rm -- "$aside$file"
    fi
done
find "$aside" -depth -type d -empty -delete
