package io.raftkv.it.disk;

import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Traces an agent's writes and fsyncs, and injects disk faults. This class compiles
 * {@code src/test/native/disk_probe.c} and loads it into the agent with {@code LD_PRELOAD}.
 */
public final class DiskProbe {
    /** The prefix of the keys whose writes are traced. */
    public static final String MARK = "marked-";

    private static final Path SOURCE = Path.of("src/test/native/disk_probe.c");
    private static final Path LIBRARY = Path.of("target/native/libdiskprobe.so");
    private static boolean compiled;

    private final Path log;
    private final Path fault;

    /**
     * One fsync or fdatasync call.
     *
     * @param startNanos the start time on the {@link System#nanoTime} clock
     * @param errno the error number, or 0 if the call succeeded
     */
    public record Fsync(long pid, long startNanos, long endNanos, int errno, String path) {}

    /** A write that contained marked keys. */
    public record Write(long pid, long startNanos, long endNanos, String path, List<String> marks) {}

    private DiskProbe(Path log, Path fault) {
        this.log = log;
        this.fault = fault;
    }

    /** Preloads the probe on every subsequent start of the node. */
    public static DiskProbe on(TestNode node) {
        DiskProbe probe =
                new DiskProbe(node.log().resolveSibling("disk.log"), node.log().resolveSibling("disk-fault"));
        node.setEnvironment("LD_PRELOAD", library().toString());
        node.setEnvironment("DISK_PROBE_LOG", probe.log.toString());
        node.setEnvironment("DISK_PROBE_FAULT", probe.fault.toString());
        node.setEnvironment("DISK_PROBE_MARK", MARK);
        return probe;
    }

    /** The faults that can be injected. The comment at the top of {@code disk_probe.c} describes them. */
    public enum Fault {
        FORCE,
        STALL,
        SHORT,
        TEAR
    }

    /** Injects the fault into the next call on a path that matches the pattern. */
    public void failOnce(Fault call, String pattern) {
        inject(call, "once", pattern);
    }

    /** Injects the fault into every call on a path that matches the pattern, until {@link #repair} is called. */
    public void failAlways(Fault call, String pattern) {
        inject(call, "always", pattern);
    }

    private void inject(Fault call, String mode, String pattern) {
        try {
            Path written = fault.resolveSibling("disk-fault.new");
            Files.writeString(
                    written, call.name().toLowerCase(java.util.Locale.ROOT) + " " + mode + " " + pattern + "\n");
            Files.move(written, fault, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops injecting faults. */
    public void repair() {
        try {
            Files.deleteIfExists(fault);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a fault from {@link #failOnce} has not been triggered yet. */
    public boolean isPending() {
        return Files.exists(fault);
    }

    public List<Fsync> fsyncs() {
        return lines("force").stream()
                .map(line -> new Fsync(
                        Long.parseLong(line[1]),
                        Long.parseLong(line[2]),
                        Long.parseLong(line[3]),
                        Integer.parseInt(line[4]),
                        line[5]))
                .toList();
    }

    public List<Write> writes() {
        return lines("wrote").stream()
                .map(line -> new Write(
                        Long.parseLong(line[1]),
                        Long.parseLong(line[2]),
                        Long.parseLong(line[3]),
                        line[6],
                        Arrays.asList(line).subList(7, line.length)))
                .toList();
    }

    private List<String[]> lines(String kind) {
        try {
            List<String[]> found = new ArrayList<>();
            for (String line : Files.readAllLines(log)) {
                if (line.startsWith(kind + " ")) {
                    found.add(line.split(" "));
                }
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static synchronized Path library() {
        try {
            if (!compiled) {
                Files.createDirectories(LIBRARY.getParent());
                // Replace the library atomically, because tests in another JVM may be loading it right now.
                Path temporary = Files.createTempFile(LIBRARY.getParent(), "libdiskprobe", ".so");
                SystemCommand.run(
                        "gcc",
                        "-shared",
                        "-fPIC",
                        "-O2",
                        "-Wall",
                        "-Werror",
                        "-o",
                        temporary.toString(),
                        SOURCE.toString());
                Files.move(temporary, LIBRARY, StandardCopyOption.ATOMIC_MOVE);
                compiled = true;
            }
            return LIBRARY.toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
