package io.raftkv.ctl.feature.kv.transfer;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.disk.TextEncodingException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An import file that is read twice: once to validate every record, and once to import. Input that can be read only
 * once, such as a pipe, is spooled to an unlinked temporary file, which disappears when this process exits.
 */
final class ValidatedImportFile implements RecordSource {
    private final FileChannel file;
    private final ImportRecordReader records;
    private final long count;
    private final long totalBytes;
    private final List<String> warnings;
    private final long ttlKeys;
    private final long flaggedKeys;

    private ValidatedImportFile(
            FileChannel file,
            ImportRecordReader records,
            long count,
            long totalBytes,
            List<String> warnings,
            long ttlKeys,
            long flaggedKeys) {
        this.flaggedKeys = flaggedKeys;
        this.ttlKeys = ttlKeys;
        this.file = file;
        this.records = records;
        this.count = count;
        this.totalBytes = totalBytes;
        this.warnings = warnings;
    }

    /** @throws CtlException naming the first line that cannot be imported */
    static ValidatedImportFile open(Path path, ImportFileOptions options) throws IOException {
        if (Files.isDirectory(path)) {
            throw CtlException.usage(path + " is a directory", command("--dir %s", path));
        }
        if (Files.isRegularFile(path)) {
            FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
            return validate(path.toString(), Channels.newInputStream(file), file, options);
        }
        try (InputStream in = Files.newInputStream(path)) {
            return spool(path.toString(), in, options);
        }
    }

    /**
     * Validates input that can be read only once while spooling it, so that an invalid stream is not read to its end.
     *
     * @param name the name used in messages
     */
    static ValidatedImportFile spool(String name, InputStream in, ImportFileOptions options) throws IOException {
        Path temporary = Files.createTempFile("raftkvctl-import", null);
        FileChannel file = FileChannel.open(
                temporary, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        OutputStream copy = Channels.newOutputStream(file);
        InputStream copying = new InputStream() {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = in.read(target, offset, length);
                copy.write(target, offset, Math.max(count, 0));
                return count;
            }

            @Override
            public int read() throws IOException {
                byte[] one = readNBytes(1);
                return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }
        };
        return validate(name, copying, file, options);
    }

    /** @param file has the whole content once the stream has been read */
    private static ValidatedImportFile validate(
            String name, InputStream content, FileChannel file, ImportFileOptions options) throws IOException {
        try {
            long count = 0;
            long bytes = 0;
            long flaggedKeys = 0;
            long ttlKeys = 0;
            DuplicateKeyDetector repeated = new DuplicateKeyDetector();
            ImportRecordReader all = reader(name, content, options);
            for (TransferRecord next = all.next(); next != null; next = all.next()) {
                count++;
                bytes += next.value().length;
                repeated.add(next);
                ttlKeys += next.ttl().isPresent() ? 1 : 0;
                flaggedKeys += next.flags() == 0 ? 0 : 1;
            }
            if (repeated.count > 0 && !options.stripPrefix().isEmpty()) {
                options.refuseUnlessAccepted(
                        Hazard.INCOMPLETE,
                        "after --strip-prefix, only one value would remain of the " + repeated.messages.get(0),
                        "remove one of the records, or strip another prefix");
            }
            List<String> warnings = new ArrayList<>(all.warnings());
            warnings.addAll(repeated.describe());
            return new ValidatedImportFile(
                    file,
                    reader(name, Channels.newInputStream(file.position(0)), options),
                    count,
                    bytes,
                    warnings,
                    ttlKeys,
                    flaggedKeys);
        } catch (TextEncodingException e) {
            file.close();
            throw new CtlException(ExitCode.USAGE, e.getMessage(), ImportRecordReader.EXPECTED_FORMAT, e);
        } catch (IOException | CtlException e) {
            file.close();
            throw e;
        }
    }

    private static ImportRecordReader reader(String name, InputStream content, ImportFileOptions options)
            throws IOException {
        ImportRecordReader records = ImportRecordReader.of(name, content, options);
        return options.stripPrefix().isEmpty() ? records : new PrefixStrippingReader(records, options);
    }

    /**
     * Detects duplicate keys in a file, of which only one value survives the import. Detection stops at a memory limit.
     */
    private static final class DuplicateKeyDetector {
        private static final long BYTES_MAX = Math.min(32L << 20, HeapLimit.BUFFER_BYTES_MAX);
        private static final int ENTRY_OVERHEAD_BYTES = 100;
        private static final int SHOWN_MAX = 5;

        private final Map<Bytes, String> origins = new HashMap<>();
        private final List<String> messages = new ArrayList<>();
        private long bytes;
        private long count;

        void add(TransferRecord record) {
            if (bytes > BYTES_MAX) {
                return;
            }
            String before = origins.put(Bytes.wrap(record.key()), record.origin());
            if (before == null) {
                bytes += record.key().length + ENTRY_OVERHEAD_BYTES;
            } else if (++count <= SHOWN_MAX) {
                messages.add("duplicate key " + new String(record.key(), StandardCharsets.UTF_8) + ": " + before
                        + " and " + record.origin());
            }
        }

        List<String> describe() {
            if (count > SHOWN_MAX) {
                messages.add((count - SHOWN_MAX) + " more duplicate keys");
            }
            return messages;
        }
    }

    @Override
    public long count() {
        return count;
    }

    long flaggedKeys() {
        return flaggedKeys;
    }

    long ttlKeys() {
        return ttlKeys;
    }

    /** Returns warnings about content that cannot be imported. */
    List<String> warnings() {
        return warnings;
    }

    @Override
    public TransferRecord next() throws IOException {
        return records.next();
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public List<String> skipped() {
        return List.of();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
