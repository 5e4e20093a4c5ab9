package io.raftkv.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.raftkv.api.Json;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads and writes {@link BackupManifest}. The input is not trusted. */
final class BackupManifestCodec {
    /** Large enough for 100,000 files, and small enough to load safely. */
    static final int SIZE_BYTES_MAX = 16 << 20;

    private static final ObjectWriter WRITER = Json.mapper().writerWithDefaultPrettyPrinter();
    private static final ObjectReader READER =
            Json.mapper().readerFor(BackupManifest.class).with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);

    private BackupManifestCodec() {}

    static byte[] encode(BackupManifest manifest) {
        try {
            return (WRITER.writeValueAsString(manifest) + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new InvariantViolation("cannot serialize the manifest", e);
        }
    }

    static BackupManifest decode(Path archive, byte[] json) throws BackupInvalidException {
        try {
            BackupManifest manifest = READER.readValue(json);
            if (manifest != null) {
                return manifest;
            }
        } catch (IOException e) {
            throw new BackupInvalidException(
                    archive, "its " + BackupManifest.FILE_NAME + " " + SnapshotManifestCodec.describeParseFailure(e));
        }
        throw new BackupInvalidException(archive, "its manifest is empty");
    }
}
