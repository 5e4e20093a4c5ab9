# shellcheck shell=sh
# Succeeds if the node's certificate was replaced after being set aside. Arguments: ASIDE_DIRECTORY NODE_FILE CA_FILE
set -eu; aside=$1; own=$2; shift
[ -d "$aside" ] && [ -f "$own" ] && [ ! -L "$own" ] && ! cmp -s -- "$own" "$aside/${own##*/}"
