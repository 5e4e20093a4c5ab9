package io.raftkv.node.bootstrap;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.api.Json;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import io.raftkv.util.Checksum;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes {@code raft/identity}. The file is JSON with a checksum, which detects partial writes, manual edits
 * and content mixed from two copies. Thread-safe.
 */
public final class IdentityFile implements FenceStore {
    public static final String FILE_NAME = "identity";

    private static final int FORMAT_VERSION = 1;
    private static final ObjectMapper MAPPER = Json.mapper();

    private final AtomicFile file;

    public IdentityFile(Disk disk, Path raftDirectory) {
        this.file = new AtomicFile(disk, raftDirectory.resolve(FILE_NAME));
    }

    /** @return empty when there is no such file */
    public synchronized Optional<StoredIdentity> read() throws CorruptIdentityException, IOException {
        Optional<byte[]> content = file.read();
        return content.isEmpty() ? Optional.empty() : Optional.of(parse(content.get()));
    }

    /**
     * Returns whether the file still has the given instance ID and boot counter.
     *
     * @throws IOException if the file is unreadable or corrupt
     */
    public boolean matches(String instanceId, long bootCounter) throws IOException {
        Optional<byte[]> content = file.readWithoutSync();
        if (content.isEmpty()) {
            return false;
        }
        try {
            StoredIdentity found = parse(content.get());
            return found.instanceId().equals(instanceId) && found.bootCounter() == bootCounter;
        } catch (CorruptIdentityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private StoredIdentity parse(byte[] content) throws CorruptIdentityException, IOException {
        try {
            Stored stored = MAPPER.readValue(content, Stored.class);
            if (stored == null || stored.identity() == null || stored.formatVersion() != FORMAT_VERSION) {
                throw new CorruptIdentityException(file.path() + " is not an identity of format " + FORMAT_VERSION);
            }
            Stored expected = stored(stored.identity());
            if (!expected.equals(stored)) {
                throw new CorruptIdentityException(file.path() + " is corrupt: its checksum is " + stored.checksums()
                        + ", computed " + expected.checksums());
            }
            return stored.identity();
        } catch (JsonProcessingException e) {
            throw new CorruptIdentityException(file.path() + " cannot be read: " + e.getOriginalMessage());
        } catch (CharConversionException e) {
            // Bytes that are not text in any encoding, for example zeros.
            throw new CorruptIdentityException(file.path() + " cannot be read: " + e.getMessage());
        }
    }

    /** Replaces the identity durably. A failure is fatal: the node must stop. */
    public synchronized void write(StoredIdentity identity) throws IOException {
        String json = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(stored(identity)) + "\n";
        file.write(json.getBytes(StandardCharsets.UTF_8));
    }

    /** Does nothing if the file was deleted, because no node can start from such a directory. */
    @Override
    public synchronized void saveEvidence(List<FenceEvidence> evidence) throws IOException {
        try {
            Optional<StoredIdentity> present = read();
            if (present.isPresent()) {
                write(present.get().withEvidence(evidence));
            }
        } catch (CorruptIdentityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Stored stored(StoredIdentity identity) throws JsonProcessingException {
        return new Stored(
                FORMAT_VERSION,
                Checksum.of(MAPPER.writeValueAsBytes(identity.withoutEvidence())),
                identity.evidence().isEmpty() ? null : Checksum.of(MAPPER.writeValueAsBytes(identity.evidence())),
                identity);
    }

    /** The evidence has its own checksum, because earlier versions drop unknown fields before they verify theirs. */
    private record Stored(int formatVersion, String crc32c, String evidenceCrc32c, StoredIdentity identity) {
        String checksums() {
            return evidenceCrc32c == null ? crc32c : crc32c + "/" + evidenceCrc32c;
        }
    }
}
