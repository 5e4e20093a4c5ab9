package io.raftkv.ctl.base.host;

import io.raftkv.datadir.FileView;
import io.raftkv.datadir.MountPoints;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Inspects a host's files using its shell and GNU tools, so the agent need not be installed. Paths are passed as
 * arguments and never embedded in a script.
 */
public record HostFileView(Host host) implements FileView {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** EX_NOINPUT from sysexits.h, which the scripts return for "not found". */
    private static final int ABSENT = 66;

    private static final String USED = "du -s -B1 -- \"$1\" 2>/dev/null; true";

    /** Prints the directory's canonical path, a NUL and the mount table. */
    private static final String MOUNTS = "set -e; readlink -ez -- \"$1\"; cat " + MountPoints.FILE;

    @Override
    public boolean exists(Path path) throws IOException {
        return runScript(ShellScript.load("file-exists.sh"), path, Set.of()).isPresent();
    }

    @Override
    public boolean isMountPoint(Path directory) throws IOException {
        String text = require(MOUNTS, directory);
        int end = text.indexOf('\0');
        return MountPoints.parse(text.substring(end + 1)).contains(Path.of(text.substring(0, end)));
    }

    @Override
    public Optional<Path> linkTarget(Path path) throws IOException {
        return runScript(ShellScript.load("link-target.sh"), path, Set.of())
                .map(String::strip)
                .map(Path::of);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        String[] blocks =
                require(ShellScript.load("usable-space.sh"), path).strip().split(" ");
        return Long.parseLong(blocks[0]) * Long.parseLong(blocks[1]);
    }

    @Override
    public long usedBytes(Path directory) throws IOException {
        String text = require(USED, directory);
        return text.isBlank() ? 0 : Long.parseLong(text.substring(0, text.indexOf('\t')));
    }

    @Override
    public boolean hasContents(Path directory, Set<String> except) throws IOException {
        return runScript(ShellScript.load("has-contents.sh"), directory, except).isPresent();
    }

    private String require(String script, Path path) throws IOException {
        return runScript(script, path, Set.of()).orElseThrow();
    }

    /** @return the script's output, or empty if the script reports "not found" */
    private Optional<String> runScript(String script, Path path, Set<String> names) throws IOException {
        CommandOutcome outcome = host.run(host.privileged("sh", "-c", script, "look at", path.toString())
                .append(names)
                .withTimeout(TIMEOUT));
        if (outcome.exitStatus() == ABSENT) {
            return Optional.empty();
        }
        if (!outcome.isSuccess()) {
            String reason = outcome.errors().strip();
            throw new IOException(host.node() + ": cannot inspect " + path + ": "
                    + (reason.isEmpty() ? "exit status " + outcome.exitStatus() : reason));
        }
        return Optional.of(outcome.text());
    }
}
