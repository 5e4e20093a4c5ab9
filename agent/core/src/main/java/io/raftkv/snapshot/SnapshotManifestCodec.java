package io.raftkv.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.raftkv.api.Json;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Checksum;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes snapshot manifests. A manifest may come from an arbitrary archive, so its content is untrusted. */
public final class SnapshotManifestCodec {
    /** Far larger than any real manifest, but small enough to read safely. */
    private static final long MAX_BYTES = 64 << 20;

    /**
     * Matches the trailing checksum, a CRC32C of all bytes before the comma. The preceding content is compatible with
     * all version 1 readers.
     */
    private static final Pattern CHECKSUM = Pattern.compile(",\n  \"manifest_crc32c\" : \"([0-9a-f]{8})\"\n\\}\n?$");

    private static final String CHECKSUM_FIELD = "\"manifest_crc32c\"";

    private static final ObjectWriter WRITER = Json.mapper().writerWithDefaultPrettyPrinter();
    private static final ObjectReader READER = Json.mapper()
            .readerFor(SnapshotManifest.class)
            .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

    private SnapshotManifestCodec() {}

    public static byte[] encode(SnapshotManifest manifest) {
        try {
            String json = WRITER.writeValueAsString(manifest);
            // Strip the final newline and closing brace.
            String body = json.substring(0, json.length() - 2);
            return (body + ",\n  " + CHECKSUM_FIELD + " : \"" + Checksum.of(body) + "\"\n}\n")
                    .getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new InvariantViolation("cannot serialize the manifest", e);
        }
    }

    /**
     * Parses and validates a manifest.
     *
     * @param origin the source of the bytes, for error messages
     * @throws SnapshotInvalidException if the bytes are not a manifest of a supported version
     */
    public static SnapshotManifest decode(Path origin, byte[] json) throws SnapshotInvalidException {
        try {
            SnapshotManifest manifest = READER.readValue(json);
            if (manifest == null) {
                throw new SnapshotInvalidException(origin, "the manifest is empty");
            }
            requireChecksum(origin, new String(json, StandardCharsets.UTF_8));
            return manifest;
        } catch (SnapshotInvalidException e) {
            throw e;
        } catch (IOException e) {
            throw new SnapshotInvalidException(origin, "the manifest " + describeParseFailure(e));
        }
    }

    /**
     * Describes a parse failure, worded to follow "the manifest". Only validation messages are included, because the
     * JSON parser's messages are not helpful.
     */
    public static String describeParseFailure(IOException failure) {
        return failure instanceof ValueInstantiationException checked && checked.getCause() != null
                ? "is not valid: " + checked.getCause().getMessage()
                : "is corrupt";
    }

    /** Verifies the checksum if there is one. Manifests from earlier versions have none. */
    private static void requireChecksum(Path origin, String text) throws SnapshotInvalidException {
        Matcher end = CHECKSUM.matcher(text);
        if (!end.find()) {
            if (text.contains(CHECKSUM_FIELD)) {
                throw new SnapshotInvalidException(origin, "the manifest was edited: it must end with its checksum");
            }
            return;
        }
        String computed = Checksum.of(text.substring(0, end.start()));
        if (!computed.equals(end.group(1))) {
            throw new SnapshotInvalidException(
                    origin,
                    "the manifest is corrupt or was edited: its checksum is " + end.group(1) + ", computed "
                            + computed);
        }
    }

    /**
     * Reads a snapshot's manifest.
     *
     * @throws SnapshotInvalidException if {@code snapshot} has no valid manifest of a supported version
     */
    public static SnapshotManifest read(Disk disk, Path snapshot) throws IOException {
        return decode(snapshot, readBytes(disk, snapshot));
    }

    static byte[] readBytes(Disk disk, Path snapshot) throws IOException {
        try (DiskFile file = disk.openForReading(snapshot.resolve(SnapshotManifest.FILE_NAME))) {
            long sizeBytes = file.size();
            if (sizeBytes > MAX_BYTES) {
                throw new SnapshotInvalidException(snapshot, "the manifest has " + sizeBytes + " bytes");
            }
            ByteBuffer content = ByteBuffer.allocate((int) sizeBytes);
            while (content.hasRemaining() && file.read(content, content.position()) > 0) {
                continue;
            }
            if (content.hasRemaining()) {
                throw new SnapshotInvalidException(snapshot, "the manifest became shorter while it was being read");
            }
            return content.array();
        } catch (NoSuchFileException e) {
            throw new SnapshotInvalidException(snapshot, "it has no " + SnapshotManifest.FILE_NAME);
        }
    }

    /** Writes and fsyncs the manifest. The caller must fsync the directory. */
    public static void write(Disk disk, Path snapshot, byte[] encoded) throws IOException {
        try (DiskFile file = disk.create(snapshot.resolve(SnapshotManifest.FILE_NAME))) {
            file.write(ByteBuffer.wrap(encoded), 0);
            file.sync();
        }
    }
}
