# shellcheck shell=bash disable=SC2034,SC2046 source-path=SCRIPTDIR
# The commands of runbooks/containers.md for Docker Compose. Source this file, and run them from its directory.
. "$(dirname "${BASH_SOURCE[0]:-$0}")/../procedures.sh"

NODE_DOMAIN=

ctl() { # ctl ARGUMENT...
    set -- tools env "USER=${USER:-admin}" raftkvctl "$@"
    if [[ -t 0 && -t 1 ]]; then docker compose exec "$@"; else in_container "$@"; fi
}

in_container() { # in_container NODE|tools|backup COMMAND...
    docker compose exec -T "$@"
}

logs() { # logs NODE|backup [OPTION...]
    docker compose logs "$@"
}

stop_nodes() {
    nodes >/dev/null && docker compose stop $(nodes)
}

# Stopped nodes get the current image and settings. Running nodes do not, because Compose would restart them all at once.
start_nodes() {
    nodes >/dev/null && docker compose rm --force $(nodes) && docker compose up --detach --no-recreate $(nodes) tools
}

on_volume() { # on_volume NODE COMMAND...
    local result=0
    NODE_ORDINAL=${1#raftkv-} docker compose up --detach maintenance && in_container maintenance "${@:2}" || result=$?
    docker compose rm --stop --force --volumes maintenance # Deletes only the anonymous volume at /var/tmp.
    return $result
}

_initial_members() {
    docker compose config raftkv-0 | grep INITIAL_MEMBERS
}

_running_nodes() {
    docker compose ps --quiet $(nodes)
}

_recreate() { # _recreate NODE
    docker compose up --detach --force-recreate "$1"
}

_update_client() { # _update_client tools|backup IMAGE
    IMAGE=$2 docker compose up --detach "$1"
}

_set_node_image() { # _set_node_image IMAGE
    _record IMAGE "$1"
}

_set_node_count() { # _set_node_count COUNT
    _record MEMBERS "$(seq -f 'http://raftkv-%g:8080' 0 $(($1 - 1)) | paste -s -d , -)" || return
    case $1 in
        3) docker compose rm --stop --force raftkv-3 raftkv-4 ;;
        4) docker compose rm --stop --force raftkv-4 && start_nodes ;;
        *) start_nodes ;;
    esac
}

_delete_volume() { # _delete_volume NODE
    local project
    project=$(docker compose config | sed -n 's/^name: //p')
    docker compose rm --stop --force "$1" && docker volume rm --force "${project}_data-${1#raftkv-}"
}

# Records a variable of compose.yaml in .env, so that later commands keep using the value.
_record() { # _record VARIABLE VALUE
    ! printenv "$1" >/dev/null || _fail "$1 in your environment overrides .env. First run: unset $1" || return
    { grep -s -v "^$1=" .env || true; echo "$1=$2"; } >.env.new && mv .env.new .env
}
