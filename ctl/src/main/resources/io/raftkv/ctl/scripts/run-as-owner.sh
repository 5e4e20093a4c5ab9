# shellcheck shell=sh
# Runs a command as a directory's owner. Arguments: DIRECTORY COMMAND...
# Uses the numeric ID, because an account in a container may have no name. A non-root user must already be the owner.
directory=$1; shift
[ "$(id -u)" = 0 ] && [ -e "$directory" ] || exec "$@"
exec setpriv --reuid="$(stat -L -c %u -- "$directory")" --regid="$(stat -L -c %g -- "$directory")" \
    --clear-groups -- "$@"
