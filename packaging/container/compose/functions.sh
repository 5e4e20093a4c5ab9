# shellcheck shell=bash disable=SC2034
# The commands of runbooks/containers.md for Docker Compose. Source this file, and run them from its directory.

NODE_DOMAIN=

ctl() { # ctl ARGUMENT...
    docker compose exec -T tools raftkvctl "$@"
}

stop_nodes() {
    docker compose stop raftkv-0 raftkv-1 raftkv-2
}

start_nodes() {
    docker compose up --detach raftkv-0 raftkv-1 raftkv-2 tools
}

on_volume() { # on_volume NODE COMMAND...
    local result=0
    NODE_ORDINAL=${1#raftkv-} docker compose up --detach maintenance &&
        docker compose exec -T maintenance "${@:2}" || result=$?
    docker compose rm --stop --force maintenance
    return $result
}

# Records the image in .env, so that later commands keep using it.
update_image() { # update_image IMAGE
    local service settings
    settings=$(grep -s -v '^IMAGE=' .env || true; echo "IMAGE=$1")
    echo "$settings" >.env
    for service in raftkv-2 raftkv-1 raftkv-0 backup tools; do
        docker compose up --detach "$service" && ctl wait --for=healthy --timeout 5m || return
    done
}
