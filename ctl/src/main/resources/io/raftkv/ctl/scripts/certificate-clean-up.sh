# shellcheck shell=sh
# Removes the set-aside directory $1 if it is empty.
set -eu; aside=$1
[ ! -d "$aside" ] || rmdir --ignore-fail-on-non-empty -- "$aside"
