# shellcheck shell=sh
# Exits with 66 if a directory contains only the given names. Arguments: DIRECTORY [NAME...]
directory=$1; shift
[ -r "$directory" ] && [ -x "$directory" ] || { echo "it cannot be read" >&2; exit 1; }
for path in "$directory"/* "$directory"/.[!.]* "$directory"/..?*; do
    [ -e "$path" ] || [ -L "$path" ] || continue
    for name; do [ "${path##*/}" != "$name" ] || continue 2; done
    exit 0
done
exit 66
