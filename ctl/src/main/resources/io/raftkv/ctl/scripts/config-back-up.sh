# shellcheck shell=sh
# Backs up each file that lacks this operation's header line. Arguments: HEADER FILE...
set -eu
mark=$1; shift
for file; do
    if [ ! -e "$file" ]; then rm -f -- "$file.before"
    elif ! grep -qxF -- "$mark" "$file"; then cp -a -- "$file" "$file.before"; sync -- "$file.before"
    fi
done
