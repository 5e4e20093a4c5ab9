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

/** Reads a trail backwards from its newest line, while others append to it. Needs memory for one block and one line. */
public final class AuditReader {
    private static final int BLOCK_BYTES = 64 << 10;
    /** We never write longer lines. */
    private static final int LINE_BYTES_MAX = 1 << 20;

    private AuditReader() {}

    /** Takes the lines one by one. */
    @FunctionalInterface
    public interface LineConsumer {
        /**
         * @param line may be incomplete, and then it is not JSON
         * @return whether the sink also wants the line before it
         */
        boolean accept(String line);
    }

    /** @throws IOException when a file cannot be read */
    public static void newestFirst(AuditFiles files, LineConsumer lineConsumer) throws IOException {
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

    /** @return false when the sink has enough */
    private static boolean read(FileChannel file, LineConsumer lineConsumer) throws IOException {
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

    /** The bytes of one line, the last first. */
    private static final class ReverseLineBuffer {
        private final ByteArrayOutputStream reversed = new ByteArrayOutputStream();

        void add(byte next) {
            if (reversed.size() <= LINE_BYTES_MAX) {
                reversed.write(next);
            }
        }

        boolean flushTo(LineConsumer lineConsumer) {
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
            return lineConsumer.accept(new String(bytes, StandardCharsets.UTF_8));
        }
    }
}
