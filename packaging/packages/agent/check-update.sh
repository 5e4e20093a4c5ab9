# shellcheck shell=sh
# Stops an update from version 1 before it replaces any file, if the node would not start afterward, or would lose its
# clients or peers. The rules are those of the classes LoopbackPorts and AuthConfigReader, which are not installed yet.
check_update() {
    # shellcheck disable=SC2034 # as_service reads the unit
    unit=raftkv.service installed=/usr/lib/raftkv-agent
    set -- "$installed"/lib/raftkv-agent-1.*.jar
    [ -e "$1" ] || return 0
    # raftkvctl is rebuilding a node that has a start guard, and replaces its configuration next.
    [ ! -e "/etc/systemd/system/$unit.d/start-guard.conf" ] || return 0
    set -- "$installed/bin/raftkv-agent" --settings
    [ ! -d /run/systemd/system ] || set -- as_service "" "$@"
    options=$(systemctl show --property=ExecStart --value "$unit" 2>/dev/null | sed -n 's/.* argv\[\]=[^ ]* \(-[^;]*\) ;.*/\1/p')
    # An agent that cannot report its settings does not start either, and the update may be its repair.
    # shellcheck disable=SC2086
    settings=$("$@" ${options:---config /etc/raftkv/config.yaml} 2>/dev/null) || return 0
    # A host that has the package only for raftkvctl's drills has no clients.
    [ -d "$(setting storage.data_dir)/raft" ] || systemctl is-active --quiet "$unit" 2>/dev/null || return 0
    check_settings >&2 || exit 1
}

setting() { # setting KEY: prints its value in $settings
    printf '%s\n' "$settings" | sed -n 's/.*{"key":"'"$1"'","value":"\([^"]*\)".*/\1/p'
}
is_true() { [ "$(setting "$1")" = true ]; }
requires_tls() { is_true "$1.enabled" && [ "$(setting "$1.plain")" = refused ]; }
certificates() { # certificates KEY: prints each certificate in that file as one line
    tr -d ' \t\r\n' <"$(setting "$1")" | sed 's/-----END/\n/g' | sed -n 's/.*BEGINCERTIFICATE-----//p' | sort -u
}
signs_members() { # signs_members KEY
    [ -n "$(setting "$1")" ] && [ -n "$({ certificates raft.tls.ca && certificates "$1"; } | sort | uniq -d)" ]
}

check_settings() {
    unauthenticated='' edits='' local_names=''
    if ! { { is_true auth.enabled && [ "$(setting auth.anonymous)" != admin ]; } || { is_true tls.client_auth && requires_tls tls; }; }; then
        unauthenticated=server.http_addr
        [ -n "$(setting etcd.client_ca)" ] || unauthenticated="$unauthenticated etcd.addr"
        [ -n "$(setting server.names)" ] || local_names=' --set server.names=auto'
    fi
    ! is_true raft.enabled || requires_tls raft.tls || unauthenticated="$unauthenticated raft.raft_addr"
    for key in $unauthenticated; do
        address=$(setting "$key")
        case $key/$address in
            */:*) edits="$edits --set $key=0.0.0.0$address" ;;
            raft.*/* | */ | */127.* | */[Ll]ocalhost:* | */'[::1]':*) ;;
            *) local_names= ;;
        esac
    done
    if [ -n "${edits:=$local_names}" ]; then
        echo "raftkv-agent: the update was stopped, because it would cut off this node's clients or peers."
        echo "By default, version 2 accepts only local clients on a port without authentication. Secure the cluster:"
        echo "    raftkvctl access enable"
        echo "Or keep this node unsecured:"
        echo "    raftkvctl config apply --node $(setting raft.node_id)$edits"
    elif is_true raft.enabled && is_true raft.tls.enabled && [ -z "$(setting raft.tls.peer_name)" ] &&
        { { is_true tls.client_auth && signs_members tls.ca; } || signs_members etcd.client_ca; }; then
        echo "raftkv-agent: the update was stopped, because version 2 would not start. A CA in raft.tls.ca also signs"
        echo "client certificates, so any client can act as a member. Set a name that only member certificates have:"
        echo "    raftkvctl config apply --set raft.tls.peer_name=NAME"
    else
        return 0
    fi
    echo "Then repeat the update. You can also edit /etc/raftkv/config.yaml; see runbooks/upgrade.md in the new manual."
    return 1
}
