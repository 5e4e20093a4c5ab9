# shellcheck shell=sh
# Prints the available block count and block size of the file system that contains, or will contain, the path $1.
set -eu
there=$1
while [ ! -e "$there" ]; do there=$(dirname -- "$there"); done
stat -f -c "%a %S" -- "$there"
