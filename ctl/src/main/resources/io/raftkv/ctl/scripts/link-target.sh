# shellcheck shell=sh
# Prints the target of the symbolic link $1, or exits with 66 if $1 is not a link.
[ -L "$1" ] || exit 66
readlink -e -- "$1"
