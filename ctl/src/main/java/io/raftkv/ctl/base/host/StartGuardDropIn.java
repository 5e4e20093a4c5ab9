package io.raftkv.ctl.base.host;

import java.util.Optional;

/**
 * Stores a {@link StartGuard} as a systemd drop-in, which works with every agent version and can be written before the
 * package is installed. The drop-in asserts its own absence. A failed assertion fails {@code systemctl start} without
 * causing a restart loop, and systemd logs it with the unit's description.
 */
record StartGuardDropIn(Host host, String unit) {
    private static final String READ = "[ ! -e \"$1\" ] || cat -- \"$1\"";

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
        String script = ShellScript.load("start-guard-write.sh");
        host.require(host.privileged("sh", "-c", script, "set the start guard", path(), text));
    }

    void delete() {
        String script = ShellScript.load("start-guard-delete.sh");
        host.require(host.privileged("sh", "-c", script, "lift the start guard", path()));
    }
}
