# shellcheck shell=bash
# Provides the commands "docker" and "docker compose" with Podman.

start_compose() {
    cat >bin/docker <<'SH'
#!/bin/bash
[[ $1 != compose ]] || exec docker-compose --progress quiet "${@:2}"
exec podman "$@"
SH
    chmod +x bin/docker
    rm -f example/compose/.env

    # A bridge's MAC address can change when a container leaves. Unless it is announced, DNS fails for up to a minute.
    echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify
    configure_podman "$HOME/podman"
    printf '[engine.runtimes]\nrunc = ["%s"]\n' "$PROJECT/packaging/lab/containers/docker-defaults" >>"$CONTAINERS_CONF"
    podman load --quiet --input "$IMAGES"
    export DOCKER_HOST=unix:///run/podman.sock
    start podman system service --time 0 "$DOCKER_HOST"
    await test -S /run/podman.sock
}
