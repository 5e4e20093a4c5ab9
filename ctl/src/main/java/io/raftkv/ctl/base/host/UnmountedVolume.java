package io.raftkv.ctl.base.host;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A data directory's volume that its host declares but has not mounted. New data would go to the parent's disk, and the
 * next mount would hide it.
 *
 * @param declaration {@code /etc/fstab} or the file of a mount unit
 */
public record UnmountedVolume(String node, Path declaration, String mountPoint) {
    static Optional<UnmountedVolume> find(Host host, Path data) {
        String script = ShellScript.load("unmounted-volume.sh");
        CommandOutcome outcome = host.require(host.privileged("sh", "-c", script, "find the volume", data.toString()));
        return Optional.ofNullable(outcome.properties().get("unmounted")).map(fact -> parse(host.node(), fact));
    }

    /** @param fact the value that {@code unmounted-volume.sh} prints */
    public static UnmountedVolume parse(String node, String fact) {
        String[] fields = fact.split(" ", 2);
        return new UnmountedVolume(node, Path.of(fields[0]), fields[1]);
    }

    public String describe() {
        return "the data volume " + mountPoint + " is in " + declaration + ", but is not mounted";
    }

    public String mountCommand() {
        return declaration.endsWith("fstab")
                ? command("mount %s", mountPoint)
                : command("systemctl start %s", declaration.getFileName());
    }

    public String remedyIfLost() {
        return "if the disk is lost: mount a new one there, or remove " + mountPoint + " from " + declaration;
    }

    public CtlException refusal() {
        return CtlException.refused(node + ": " + describe(), "on its host: " + mountCommand() + "\n" + remedyIfLost());
    }
}
