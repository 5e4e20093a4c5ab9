# shellcheck shell=sh
# Restores or deletes each file that has this operation's header line. Arguments: HEADER FILE...
set -eu
mark=$1; shift
for file; do
    [ -e "$file" ] && grep -qxF -- "$mark" "$file" || continue
    if [ -e "$file.before" ]; then mv -fT -- "$file.before" "$file"; else rm -- "$file"; fi
    sync -- "$(dirname -- "$file")"
done
