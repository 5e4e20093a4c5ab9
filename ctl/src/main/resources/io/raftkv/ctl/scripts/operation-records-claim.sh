# shellcheck shell=sh
# Acquires or renews the lease and prints the operation's record. Further argument: OPERATION
. ./operation-records.sh
lock
printf '%s %s\n' "$1" "$holder" >lease
records "$1.json"
