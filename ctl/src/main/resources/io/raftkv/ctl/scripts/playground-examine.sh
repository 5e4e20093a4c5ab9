# shellcheck shell=sh
# Prints an agent binary's formats, and then the errors in a configuration file. Arguments: PROGRAM FILE
"$1" --formats </dev/null
. ./playground-validate.sh
