# shellcheck shell=sh
# Functions for a host's operation records. Consumes the arguments DIRECTORY TTL_SECONDS HOLDER.
# The directory must belong to the user who runs the steps, because its parent may be writable by the agent.
set -eu
unset CDPATH
directory=$1 ttl=$2 holder=$3; shift 3
enter() { [ ! -L "$directory" ] && cd -- "$directory" && [ -O . ]; }
lease() { if [ -s lease ] && [ $(($(date +%s) - $(stat -c %Y lease))) -le "$ttl" ]; then cat lease; else echo; fi; }
lock() {
    # shellcheck disable=SC2174 # only the last directory is meant to be private
    (umask 022; mkdir -p -m 700 -- "$directory")
    enter || { echo "$directory belongs to another user" >&2; exit 1; }
    exec 9>>lock
    flock 9
    held=$(lease)
    [ -z "$held" ] || [ "${held#* }" = "$holder" ] || { printf %s "$held"; exit 9; }
}
records() { for file; do [ ! -f "$file" ] || cat -- "$file"; done; }
