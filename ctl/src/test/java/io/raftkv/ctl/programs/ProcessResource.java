package io.raftkv.ctl.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A resource that a JVM could leak, measured from outside the process. */
enum ProcessResource {
    HEAP_MIB(2),
    NATIVE_MIB(8),
    THREADS(4),
    DESCRIPTORS(8),
    /** Hard links are counted once per name. The tolerance is one WAL segment. */
    DISK_MIB(64);

    private static final double MIB = 1 << 20;
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
    private static final Pattern MAPPING = Pattern.compile("(?ms)^([0-9a-f]+)-.*?^Anonymous: +(\\d+) kB$");
    /** HotSpot maps a heap with compressed pointers below this address, and Linux maps other memory far above it. */
    private static final long HEAP_END = 32L << 30;

    private final int tolerance;

    ProcessResource(int tolerance) {
        this.tolerance = tolerance;
    }

    /** Returns the amount by which two minimums can differ without a leak. */
    int tolerance() {
        return tolerance;
    }

    double measure(long pid, Path directory) throws IOException, InterruptedException {
        Path proc = Path.of("/proc/" + pid);
        return switch (this) {
            case HEAP_MIB -> heapBytesAfterFullGc(pid) / MIB;
            case NATIVE_MIB -> anonymousBytesOutsideHeap(proc) / MIB;
            case THREADS -> countEntries(proc.resolve("task")) - countBoltCoreThreads(pid);
            case DESCRIPTORS -> countEntries(proc.resolve("fd"));
            case DISK_MIB ->
                LiveFiles.walk(directory)
                                .mapToLong(file -> file.toFile().length())
                                .sum()
                        / MIB;
        };
    }

    private static long heapBytesAfterFullGc(long pid) throws IOException, InterruptedException {
        String histogram = jcmd(pid, "GC.class_histogram");
        Matcher total = LIVE_BYTES.matcher(histogram);
        assertThat(total.find()).as("%s", histogram).isTrue();
        return Long.parseLong(total.group(1));
    }

    /** Bolt's executor starts a thread for each task until it has 20 threads, which can take an hour on the leader. */
    private static long countBoltCoreThreads(long pid) throws IOException, InterruptedException {
        return jcmd(pid, "Thread.print")
                .lines()
                .filter(line -> line.startsWith("\"Bolt-default-executor-"))
                .limit(20)
                .count();
    }

    private static String jcmd(long pid, String command) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(System.getProperty("java.home") + "/bin/jcmd", Long.toString(pid), command)
                .redirectErrorStream(true)
                .start();
        String output = new String(jcmd.getInputStream().readAllBytes(), UTF_8);
        assertThat(jcmd.waitFor()).as("%s", output).isZero();
        return output;
    }

    private static long anonymousBytesOutsideHeap(Path proc) throws IOException {
        return MAPPING.matcher(Files.readString(proc.resolve("smaps")))
                .results()
                .filter(mapping -> Long.parseUnsignedLong(mapping.group(1), 16) >= HEAP_END)
                .mapToLong(mapping -> Long.parseLong(mapping.group(2)) << 10)
                .sum();
    }

    private static long countEntries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.count();
        }
    }
}
