# shellcheck shell=sh
# Prints the formats of the agent binary $1, or its version if it cannot report formats.
"$1" --formats 2>/dev/null </dev/null || "$1" --version </dev/null
