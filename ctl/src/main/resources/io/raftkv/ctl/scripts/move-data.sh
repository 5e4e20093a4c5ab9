# shellcheck shell=sh
# Runs MoveProgram from the JAR on standard input, with this script's arguments.
# Uses a private directory, because root must not run code that another user could have modified.
set -eu
umask 077
place=$(mktemp -d)
trap 'rm -rf -- "$place"' EXIT
trap 'exit 1' HUP INT TERM
cat >"$place/move.jar"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$place/move.jar" io.raftkv.datadir.MoveProgram "$@"
