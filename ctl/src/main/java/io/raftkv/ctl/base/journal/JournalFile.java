package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import io.raftkv.api.Json;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Check;
import io.raftkv.util.Checksum;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** An operation's journal file, open for appending. A record is durable when {@link #append} returns. */
final class JournalFile implements Closeable {
    private static final int SIZE_BYTES_MAX = 16 << 20;

    private final DiskFile file;
    private long sizeBytes;
    private boolean broken;
    private Operation operation;

    private JournalFile(DiskFile file, long sizeBytes, Operation operation) {
        this.file = file;
        this.sizeBytes = sizeBytes;
        this.operation = operation;
    }

    /** Creates the journal and fsyncs both the file and its directory. */
    static JournalFile create(Disk disk, Path path, FilePermissionPolicy permissionPolicy, List<JournalRecord> records)
            throws IOException {
        DiskFile file = disk.create(path);
        try {
            permissionPolicy.restrict(path);
            JournalFile journal = new JournalFile(file, 0, null);
            journal.write(records);
            journal.operation = Operation.of(records);
            disk.syncDirectory(path.getParent());
            return journal;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Opens the journal and truncates any torn tail. Records written by a killed process may be only in the page cache,
     * so they are fsynced before use.
     *
     * @throws JournalCorruptException if the journal is corrupt
     */
    static JournalFile open(Disk disk, Path path) throws IOException {
        DiskFile file = disk.openForWriting(path);
        try {
            JournalCodec.Content content = content(path, file);
            Operation operation = operation(path, content);
            if (content.validBytes() < file.size()) {
                file.truncate(content.validBytes());
            }
            file.sync();
            disk.syncDirectory(path.getParent());
            return new JournalFile(file, content.validBytes(), operation);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** @return empty if the first line is incomplete, which means that the operation never began */
    static Optional<Operation> read(Disk disk, Path path) throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            JournalCodec.Content content = content(path, file);
            return content.records().isEmpty() ? Optional.empty() : Optional.of(operation(path, content));
        }
    }

    private static JournalCodec.Content content(Path path, DiskFile file) throws IOException {
        long size = file.size();
        if (size > SIZE_BYTES_MAX) {
            throw new JournalCorruptException(path, 1, 0, "the file (" + size + " bytes) is not a valid journal");
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) size);
        while (bytes.hasRemaining() && file.read(bytes, bytes.position()) >= 0) {
            continue;
        }
        return JournalCodec.decode(path, java.util.Arrays.copyOf(bytes.array(), bytes.position()));
    }

    private static Operation operation(Path path, JournalCodec.Content content) {
        if (!content.records().isEmpty()
                && content.records().get(0) instanceof JournalRecord.Begun begun
                && begun.formatVersion() != JournalRecord.FORMAT_VERSION) {
            throw new JournalCorruptException(
                    path,
                    1,
                    0,
                    "format " + begun.formatVersion() + ", but this version supports only "
                            + JournalRecord.FORMAT_VERSION);
        }
        try {
            return Operation.of(content.records());
        } catch (IllegalArgumentException e) {
            throw new JournalCorruptException(path, content.records().size(), 0, e.getMessage());
        }
    }

    /** Returns the operation as recorded so far. */
    Operation operation() {
        return operation;
    }

    /**
     * @throws IOException if the write or fsync fails; further appends are then rejected, because the on-disk state is
     *     unknown
     */
    void append(JournalRecord record) throws IOException {
        Operation next = operation.with(record);
        write(List.of(record));
        operation = next;
    }

    private void write(List<JournalRecord> records) throws IOException {
        Check.state(!broken, "the journal cannot be appended to after a failed write");
        broken = true;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        records.forEach(record -> lines.writeBytes(JournalCodec.encode(record)));
        file.write(ByteBuffer.wrap(lines.toByteArray()), sizeBytes);
        file.sync();
        sizeBytes += lines.size();
        broken = false;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /**
     * Encodes and decodes a journal. Each record is one line: the JSON's CRC32C as eight hexadecimal digits, a space,
     * the JSON and a line feed. As in the agent's WAL, invalid lines with no valid line after them are a torn write
     * that was never acted on.
     */
    static final class JournalCodec {
        private static final int CHECKSUM_DIGITS = 8;

        private JournalCodec() {}

        /** @param validBytes the offset for the next line; any bytes beyond it are a torn write */
        record Content(List<JournalRecord> records, long validBytes) {}

        static byte[] encode(JournalRecord record) {
            byte[] json = Json.bytes(record);
            String line = Checksum.of(json) + " " + new String(json, StandardCharsets.UTF_8) + "\n";
            return line.getBytes(StandardCharsets.UTF_8);
        }

        /** @throws JournalCorruptException with the line number and offset of the first corrupt line */
        static Content decode(Path file, byte[] bytes) {
            List<JournalRecord> records = new ArrayList<>();
            int start = 0;
            for (int end = lineFeed(bytes, start); end >= 0; end = lineFeed(bytes, start)) {
                Optional<String> problem = problem(bytes, start, end);
                if (problem.isPresent()) {
                    if (hasValidLineAfter(bytes, end + 1)) {
                        throw new JournalCorruptException(file, records.size() + 1, start, problem.get());
                    }
                    break;
                }
                records.add(record(file, records.size() + 1, bytes, start, end));
                start = end + 1;
            }
            return new Content(List.copyOf(records), start);
        }

        private static boolean hasValidLineAfter(byte[] bytes, int from) {
            int start = from;
            for (int end = lineFeed(bytes, start); end >= 0; end = lineFeed(bytes, start)) {
                if (problem(bytes, start, end).isEmpty()) {
                    return true;
                }
                start = end + 1;
            }
            return false;
        }

        private static Optional<String> problem(byte[] bytes, int start, int end) {
            int json = start + CHECKSUM_DIGITS + 1;
            if (json > end || bytes[json - 1] != ' ') {
                return Optional.of("it does not start with a checksum");
            }
            String written = new String(bytes, start, CHECKSUM_DIGITS, StandardCharsets.US_ASCII);
            String computed = Checksum.of(Arrays.copyOfRange(bytes, json, end));
            return written.equals(computed)
                    ? Optional.empty()
                    : Optional.of("its checksum is " + computed + ", but the stored checksum is " + written);
        }

        private static int lineFeed(byte[] bytes, int from) {
            for (int i = from; i < bytes.length; i++) {
                if (bytes[i] == '\n') {
                    return i;
                }
            }
            return -1;
        }

        private static JournalRecord record(Path file, int line, byte[] bytes, int start, int end) {
            byte[] content = Arrays.copyOfRange(bytes, start + CHECKSUM_DIGITS + 1, end);
            try {
                return Json.mapper().readValue(content, JournalRecord.class);
            } catch (InvalidTypeIdException e) {
                throw new JournalCorruptException(
                        file, line, start, "unknown record type '" + e.getTypeId() + "', written by a newer raftkvctl");
            } catch (IOException e) {
                throw new JournalCorruptException(file, line, start, "this is not a journal record");
            }
        }
    }
}
