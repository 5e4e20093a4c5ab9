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
import java.util.function.UnaryOperator;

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
            String expected = checksum(stored.identity());
            if (!expected.equals(stored.crc32c())) {
                throw new CorruptIdentityException(
                        file.path() + " is corrupt: its checksum is " + stored.crc32c() + ", computed " + expected);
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
        Stored stored = new Stored(FORMAT_VERSION, checksum(identity), identity);
        String json = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(stored) + "\n";
        file.write(json.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public synchronized void saveFence(FenceReason kind, long byEpoch, String toldBy) throws IOException {
        update(identity -> identity.withFence(new FenceRecord(kind, byEpoch, toldBy)));
    }

    @Override
    public synchronized void saveSuspension(List<HigherEpochMember> members) throws IOException {
        update(identity -> identity.withHigherEpochMembers(members));
    }

    /**
     * Updates the identity if the file exists. No node can start from a deleted directory, so there is then nothing to
     * persist.
     */
    private void update(UnaryOperator<StoredIdentity> update) throws IOException {
        try {
            Optional<StoredIdentity> present = read();
            if (present.isPresent()) {
                write(update.apply(present.get()));
            }
        } catch (CorruptIdentityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String checksum(StoredIdentity identity) throws JsonProcessingException {
        return Checksum.of(MAPPER.writeValueAsBytes(identity));
    }

    private record Stored(int formatVersion, String crc32c, StoredIdentity identity) {}
}
