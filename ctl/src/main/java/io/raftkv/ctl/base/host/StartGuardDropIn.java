package io.raftkv.ctl.base.host;

import java.util.Optional;

/**
 * Stores a {@link StartGuard} as a systemd drop-in, which works with every agent version and can be written before the
 * package is installed. The drop-in asserts its own absence. A failed assertion fails {@code systemctl start} without
 * causing a restart loop, and systemd logs it with the unit's description.
 */
record StartGuardDropIn(Host host, String unit) {
    private static final String READ = "[ ! -e \"$1\" ] || cat -- \"$1\"";

    private static final String WRITE = """
            set -eu
            umask 022
            mkdir -p -- "${1%/*}"
            printf %s "$2" >"$1.part"
            sync -- "$1.part"
            mv -fT -- "$1.part" "$1"
            sync -- "${1%/*}" "${1%/*/*}"
            systemctl daemon-reload
            """;

    private static final String DELETE = """
            set -eu
            [ -e "$1" ] || exit 0
            rm -- "$1"
            sync -- "${1%/*}"
            systemctl daemon-reload
            """;

    private String path() {
        return "/etc/systemd/system/" + (unit.endsWith(".service") ? unit : unit + ".service") + ".d/"
                + StartGuard.FILE_NAME;
    }

    Optional<StartGuard> read() {
        String text = host.require(host.privileged("sh", "-c", READ, "read the start guard", path()))
                .text();
        return text.isBlank() ? Optional.empty() : Optional.of(StartGuard.parse(host.node(), path(), text));
    }

    void write(StartGuard guard) {
        String text = """
                # Written by raftkvctl, which deletes this file when the node's data is in place. See: raftkvctl doctor
                # Without this file, the agent could start an empty cluster on this address.
                [Unit]
                Description=RaftKV agent, %s
                AssertPathExists=!%s
                """.formatted(guard.description(), path());
        host.require(host.privileged("sh", "-c", WRITE, "set the start guard", path(), text));
    }

    void delete() {
        host.require(host.privileged("sh", "-c", DELETE, "lift the start guard", path()));
    }
}
