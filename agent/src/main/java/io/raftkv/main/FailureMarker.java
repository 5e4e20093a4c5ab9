package io.raftkv.main;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A marker file in the data directory that records when the agent last exited because of one kind of failure. The next
 * process may find nothing wrong, so it reads the marker for its metrics. The file need not survive a machine crash and
 * is not fsynced.
 */
record FailureMarker(Path file) {
    private static final String DISK = "disk-failure";
    private static final String HANG = "hang";

    private static final Logger LOG = LoggerFactory.getLogger(FailureMarker.class);
    /** A hung disk must not prevent the process from exiting. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(200);

    static FailureMarker ofDisk(Path dataDirectory) {
        return new FailureMarker(dataDirectory.resolve(DISK));
    }

    static FailureMarker hang(Path dataDirectory) {
        return new FailureMarker(dataDirectory.resolve(HANG));
    }

    /** Records a failure at the current time. If the write fails, the failure appears only in the log. */
    void record(String reason) {
        Thread writer = DaemonThreads.start("raftkv-last-failure", () -> write(reason));
        try {
            writer.join(WRITE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(String reason) {
        try {
            // Create the file empty first: a full disk often has space for a directory entry, and only the timestamp is
            // read.
            Files.writeString(file, "");
            Files.writeString(file, reason + "\n");
        } catch (IOException e) {
            LOG.debug("the failure cannot be recorded", e);
        }
    }

    /** @return the time of the last failure in Unix seconds, or 0 if there was none */
    double epochSeconds() {
        try {
            return Files.exists(file) ? Files.getLastModifiedTime(file).toMillis() / 1000.0 : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
