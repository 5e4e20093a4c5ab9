package io.raftkv.main;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the next start faster where no package does: an agent that may write to its own files, such as the single file,
 * runs {@code class-archive} once it has settled. That does nothing if its work is done already.
 */
final class NextStart {
    /** The launcher sets it to that script, if this installation is one to be prepared. */
    private static final String SCRIPT = "raftkv.classArchive";

    private static final Duration SETTLED = Duration.ofMinutes(1);
    private static final long REHEARSAL_BYTES = 1L << 30;
    private static final Logger log = LoggerFactory.getLogger(NextStart.class);

    private NextStart() {}

    /** What this process and its children may use, and how many processors the machine has. */
    record Share(long memoryBytes, int processors, long machineProcessors) {
        /**
         * A child counts against the limits of its parent's service or container. Beyond the memory, the node would be
         * killed; with a quota of processor time, even an idle process uses up the node's.
         */
        boolean hasRoomBeside(long nodeBytes) {
            return memoryBytes - nodeBytes >= REHEARSAL_BYTES && processors >= machineProcessors;
        }

        static Share own() throws IOException {
            try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
                return new Share(
                        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                                .getTotalMemorySize(),
                        Runtime.getRuntime().availableProcessors(),
                        lines.filter(line -> line.matches("cpu\\d.*")).count());
            }
        }
    }

    /** Needs a thread of its own. @param nodeBytes {@code limits.memory} */
    static void prepare(long nodeBytes) {
        String script = System.getProperty(SCRIPT);
        if (script == null) {
            return;
        }
        AgentProcess.sleep(SETTLED);
        try {
            if (Share.own().hasRoomBeside(nodeBytes)) {
                new ProcessBuilder(script, Path.of(script).getParent().toString(), "idle")
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
            }
        } catch (IOException e) {
            log.debug("cannot prepare the startup cache reason={}", e.toString());
        }
    }
}
