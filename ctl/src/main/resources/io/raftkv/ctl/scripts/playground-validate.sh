# shellcheck shell=sh
# Prints the errors in a configuration file. Arguments: PROGRAM FILE
problems=$("$1" --config "$2" --validate </dev/null 2>&1 >/dev/null) || echo "$problems"
