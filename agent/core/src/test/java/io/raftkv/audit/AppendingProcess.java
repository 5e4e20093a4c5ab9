package io.raftkv.audit;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Appends lines to an audit log as fast as possible. {@link RotatingAuditWriterTest} starts two of these processes. The
 * arguments are the directory, the writer's name and the number of lines.
 */
final class AppendingProcess {
    static final int SIZE_BYTES_MAX = 2_000;

    private AppendingProcess() {}

    static RotatingAuditWriter files(Path directory) {
        return new RotatingAuditWriter(directory, SIZE_BYTES_MAX, 1000);
    }

    public static void main(String[] arguments) throws IOException {
        RotatingAuditWriter files = files(Path.of(arguments[0]));
        for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
            files.append(String.format("%s %05d %s", arguments[1], i, "x".repeat(20)));
        }
    }
}
