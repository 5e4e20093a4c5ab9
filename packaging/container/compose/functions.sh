# shellcheck shell=bash disable=SC2034
# The commands of runbooks/containers.md for Docker Compose. Source this file, and run them from its directory.

NODE_DOMAIN=

ctl() { # ctl ARGUMENT...
    docker compose run --rm tools raftkvctl "$@"
}

stop_nodes() {
    docker compose stop raftkv-0 raftkv-1 raftkv-2
}

start_nodes() {
    docker compose up --detach raftkv-0 raftkv-1 raftkv-2
}

on_volume() { # on_volume NODE COMMAND...
    docker compose run --rm --volume "data-${1#raftkv-}:/var/lib/raftkv" tools "${@:2}"
}

# Records the image in .env, so that later commands keep using it.
update_image() { # update_image IMAGE
    local service settings
    settings=$(grep -s -v '^IMAGE=' .env || true; echo "IMAGE=$1")
    echo "$settings" >.env
    for service in raftkv-2 raftkv-1 raftkv-0 backup; do
        docker compose up --detach "$service" && ctl wait --for=healthy --timeout 5m || return
    done
}
