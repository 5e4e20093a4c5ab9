package io.raftkv.audit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads an audit log backward from its newest line, tolerating concurrent appends. Buffers only one block and one line.
 */
public final class AuditReader {
    private static final int BLOCK_BYTES = 64 << 10;
    /** An upper bound on the lines that RaftKV writes. */
    private static final int LINE_BYTES_MAX = 1 << 20;

    private AuditReader() {}

    /**
     * Passes the lines to the consumer, newest first.
     *
     * @param lineConsumer returns whether to continue with the preceding line; a line may be incomplete and therefore
     *     invalid JSON
     * @throws IOException if a file cannot be read
     */
    public static void newestFirst(RotatingAuditWriter files, Predicate<String> lineConsumer) throws IOException {
        // All files are opened first, so that one that is renamed in the meantime can still be read.
        List<FileChannel> opened = new ArrayList<>();
        try {
            for (Path file : files.newestFirst()) {
                try {
                    opened.add(FileChannel.open(file, StandardOpenOption.READ));
                } catch (NoSuchFileException rotatedAway) {
                    continue;
                }
            }
            for (FileChannel file : opened) {
                if (!read(file, lineConsumer)) {
                    return;
                }
            }
        } finally {
            for (FileChannel file : opened) {
                file.close();
            }
        }
    }

    /** Reads one file backward, and returns false if the consumer asked to stop. */
    private static boolean read(FileChannel file, Predicate<String> lineConsumer) throws IOException {
        ReverseLineBuffer line = new ReverseLineBuffer();
        for (long end = file.size(); end > 0; ) {
            int length = (int) Math.min(BLOCK_BYTES, end);
            byte[] block = new byte[length];
            ByteBuffer target = ByteBuffer.wrap(block);
            long start = end - length;
            while (target.hasRemaining() && file.read(target, start + target.position()) >= 0) {
                continue;
            }
            for (int i = length - 1; i >= 0; i--) {
                if (block[i] == '\n') {
                    if (!line.flushTo(lineConsumer)) {
                        return false;
                    }
                } else {
                    line.add(block[i]);
                }
            }
            end = start;
        }
        return line.flushTo(lineConsumer);
    }

    /** Accumulates a line's bytes in reverse order. */
    private static final class ReverseLineBuffer {
        private final ByteArrayOutputStream reversed = new ByteArrayOutputStream();

        void add(byte next) {
            if (reversed.size() <= LINE_BYTES_MAX) {
                reversed.write(next);
            }
        }

        boolean flushTo(Predicate<String> lineConsumer) {
            int size = reversed.size();
            if (size == 0 || size > LINE_BYTES_MAX) {
                reversed.reset();
                return true;
            }
            byte[] bytes = reversed.toByteArray();
            reversed.reset();
            for (int i = 0, j = bytes.length - 1; i < j; i++, j--) {
                byte swapped = bytes[i];
                bytes[i] = bytes[j];
                bytes[j] = swapped;
            }
            return lineConsumer.test(new String(bytes, StandardCharsets.UTF_8));
        }
    }
}
