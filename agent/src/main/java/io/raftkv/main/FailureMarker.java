package io.raftkv.main;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When the agent last ended itself for one reason. Nobody can ask a process that has ended, and the next one may find
 * nothing wrong. So the one that ends leaves a file in the data directory, for the metrics of the next. The file need
 * not survive the machine, so it is not forced.
 */
final class FailureMarker {
    private static final String DISK = "disk-failure";
    private static final String HANG = "hang";

    private static final Logger log = LoggerFactory.getLogger(FailureMarker.class);
    /** A disk that hangs must not keep the process from ending. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(200);

    private final Path file;

    private FailureMarker(Path file) {
        this.file = file;
    }

    static FailureMarker ofDisk(Path dataDirectory) {
        return new FailureMarker(dataDirectory.resolve(DISK));
    }

    static FailureMarker hang(Path dataDirectory) {
        return new FailureMarker(dataDirectory.resolve(HANG));
    }

    /** It was now. If the disk does not take even that, only the log knows it. */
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
            // Created first: a full disk often has room for a name, and the time is all that is read.
            Files.writeString(file, "");
            Files.writeString(file, reason + "\n");
        } catch (IOException e) {
            log.debug("the failure cannot be recorded", e);
        }
    }

    /** @return in seconds since 1970, 0 if there was none */
    double epochSeconds() {
        try {
            return Files.exists(file) ? Files.getLastModifiedTime(file).toMillis() / 1000.0 : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
