# shellcheck shell=bash
# The commands of runbooks/containers.md that Compose and Kubernetes share. Each functions.sh sources this file, and
# defines the platform's operations. Names that begin with an underscore are internal.

nodes() {
    local members
    members=$(_initial_members) && grep -o 'raftkv-[0-9]*' <<<"$members" | sort -u
}

# Restarts unready nodes first, because the cluster has no failure tolerance to spare until they are back.
restart_nodes() { # restart_nodes [NODE...]
    local all node ready=() unready=()
    all=$(nodes) || return
    # shellcheck disable=SC2046
    (($#)) || set -- $(sort -r <<<"$all")
    for node; do
        grep -qxF -e "$node" <<<"$all" || _fail "$node is not a node. To list the nodes, run: nodes" || return
        if _is_ready "$node"; then ready+=("$node"); else unready+=("$node"); fi
    done
    for node in "${unready[@]}"; do
        _restart "$node" || return
    done
    for node in "${ready[@]}"; do
        ctl wait --for=caught-up --timeout "$(_timeout)s" >/dev/null ||
            _fail "$node was not restarted, because not all members are known to be caught up." || return
        _restart "$node" || return
    done
}

# Starts with the tools container, so that an image that cannot be pulled or run never reaches a node.
update_image() { # update_image IMAGE
    [[ $# == 1 && $1 =~ ^[[:alnum:]][[:alnum:]._/:@-]*$ ]] || _fail "usage: update_image IMAGE" || return
    nodes >/dev/null || return
    if ! { _update_client tools "$1" && ctl --version && _set_node_image "$1" && restart_nodes && _update_client backup "$1"; }; then
        _fail "The update is incomplete. Repeat it, or run update_image with the previous image to roll back."
    fi
}

set_node_count() { # set_node_count 3|4|5
    case ${1:-} in
        3) _require_removed raftkv-3 raftkv-4 && _set_node_count 3 ;;
        4) _require_removed raftkv-4 && _set_node_count 4 ;;
        5) _set_node_count 5 ;;
        *) _fail "usage: set_node_count 3|4|5" ;;
    esac
}

delete_volume() { # delete_volume NODE
    [[ $# == 1 && $1 == raftkv-[0-9] ]] || _fail "usage: delete_volume NODE" || return
    _require_removed "$1" && _delete_volume "$1"
}

# Renames the data directory of every other node, so that those nodes start empty and join NODE. NODE first imports
# their tokens if those are newer, so that a revocation that NODE lacks is not lost.
keep_only() { # keep_only NODE
    local all node running others
    all=$(nodes) && running=$(_running_nodes) || return
    grep -qxF -e "${1:-}" <<<"$all" || _fail "usage: keep_only NODE" || return
    [[ -z $running ]] || _fail "Some nodes are running. Run stop_nodes first." || return
    others=$(grep -vxF -e "$1" <<<"$all")
    _import_tokens "$1" "$others" || echo "Token revocations that only the other nodes have are unknown." >&2
    # shellcheck disable=SC2016
    for node in $others; do
        on_volume "$node" sh -ec 'cd /var/lib/raftkv; test ! -e data || { chmod o= data; mv data "data.backup.$(date +%s)"; }; sync .' || return
    done
}

# shellcheck disable=SC2016
_import_tokens() { # _import_tokens NODE OTHER_NODES
    local node tokens='' result=0
    for node in $2; do
        tokens+=$(on_volume "$node" sh -c 'cd /var/lib/raftkv && set -- data/*.wal && test ! -e "$1" ||
            timeout 60 raftkv-agent offline tokens -o json data')$'\n' || result=1
    done
    on_volume "$1" raftkv-agent offline tokens --import /var/lib/raftkv/data < <(grep '^{' <<<"$tokens") && return $result
}

_restart() { # _restart NODE
    _has_quorum_without "$1" ||
        _fail "$1 was not restarted, because too few other nodes are ready to form a quorum. Check them with: ctl status" ||
        return
    echo "restarting $1" >&2
    if ! { _recreate "$1" && _await _is_ready "$1"; }; then
        _fail "$1 has not become ready after a restart, so no other node was restarted after it. See: logs $1"
    fi
}

# Spares do not count. A node that is not ready counts as a voter, because its role is unknown.
_has_quorum_without() { # _has_quorum_without NODE
    local node total=0 remaining=0
    for node in $(nodes); do
        if _is_ready "$node"; then
            [[ $(in_container "$node" raftkv-probe live </dev/null 2>&1) != *'"votes":false'* ]] || continue
            [[ $node == "$1" ]] || remaining=$((remaining + 1))
        fi
        total=$((total + 1))
    done
    ((2 * remaining > total))
}

_is_ready() { # _is_ready NODE
    in_container "$1" raftkv-probe ready </dev/null >/dev/null 2>&1
}

# Succeeds only if the cluster is serving without these nodes, so that it needs neither their votes nor their data.
_require_removed() { # _require_removed NODE...
    local members node
    ctl wait --for=leader --timeout 10s >/dev/null && members=$(ctl status --output name) || return
    for node; do
        ! grep -qxF -e "$node" <<<"$members" || _fail "$node is still a member. First run: ctl remove $node" || return
    done
}

# Prints the command's last output if it times out.
_await() { # _await COMMAND...
    local output deadline=$((SECONDS + $(_timeout)))
    until output=$("$@" 2>&1); do
        ((SECONDS < deadline)) || _fail "Timed out after $(_timeout) seconds. $output" || return
        sleep 2
    done
}

_timeout() {
    echo "${NODE_TIMEOUT:-300}"
}

_fail() { # _fail MESSAGE
    echo "$1" >&2
    return 1
}
