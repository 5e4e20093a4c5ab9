package io.raftkv.it.edge;

import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An agent's memory usage, as the kernel reports it.
 *
 * @param residentBytes the current resident set size
 * @param peakResidentBytes the peak resident set size since the process started, or since {@link #forgetPeak}
 */
record ProcessMemory(long residentBytes, long peakResidentBytes) {

    static ProcessMemory of(TestNode node) throws IOException {
        long resident = 0;
        long peak = 0;
        for (String line : Files.readAllLines(Path.of("/proc/" + node.pid() + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                resident = parseBytes(line);
            } else if (line.startsWith("VmHWM:")) {
                peak = parseBytes(line);
            }
        }
        return new ProcessMemory(resident, peak);
    }

    /** Resets the peak resident set size (see clear_refs in proc(5)). */
    static void forgetPeak(TestNode node) throws IOException {
        Files.writeString(Path.of("/proc/" + node.pid() + "/clear_refs"), "5");
    }

    private static long parseBytes(String line) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
    }
}
