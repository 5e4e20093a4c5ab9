# shellcheck shell=sh
# Prints the lease, or an empty line if there is none, followed by all records.
. ./operation-records.sh
enter 2>/dev/null || exit 0
lease
records ./*.json
