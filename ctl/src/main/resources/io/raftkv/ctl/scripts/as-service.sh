# shellcheck shell=sh disable=SC2154
# Defines as_service for the service that $unit names. The agent's packages include this file too.
environment() { # prints systemd-run options, one per line
    systemctl show --property=EnvironmentFiles --value "$unit" |
        sed -n 's/ (ignore_errors=[a-z]*)$//; s/^\//--property=EnvironmentFile=-&/p'
    systemctl show --property=Environment --value "$unit" | sed -n 's/^./--property=Environment=&/p'
}
# Runs a command in the service's environment, which comes from the unit and from files that only systemd parses
# correctly. SELinux does not let systemd receive an SSH session's pipes or execute a file in /var/lib. systemd
# therefore starts env, which runs unconfined like the service, and the output passes through files. The files are in
# /run because the output can be a token.
as_service() ( # as_service USER COMMAND...
    user=$1
    shift
    umask 077
    output=$(mktemp -d /run/raftkvctl.XXXXXX) || exit
    trap 'rm -rf "$output"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    # The user can write the files, but cannot replace them with links that root would follow.
    touch "$output/out" "$output/err" && chown "${user:-root}" "$output"/* && chmod 711 "$output" || exit
    status=0
    IFS='
'
    set -f
    # shellcheck disable=SC2046 # splits the options at line breaks only
    systemd-run --quiet --wait --collect $(environment) --setenv=JAVA_OPTS=-Xmx64m \
        --property=User="$user" /usr/bin/env /bin/sh -c 'exec "$@" '">$output/out 2>$output/err" sh "$@" \
        </dev/null || status=$?
    cat "$output/out"
    cat "$output/err" >&2
    exit $status
)
