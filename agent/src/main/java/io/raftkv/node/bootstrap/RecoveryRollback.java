package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rolls back a {@link ForcedRecovery} if the lost members return. This is possible only until the node is started,
 * after which its log has entries from the new epoch and members may have seen that epoch.
 *
 * <p>Only the identity is restored. The term stays above every term in which this node voted, so that it cannot vote
 * twice in one term. The caller must hold the {@link DirectoryLock}.
 */
public final class RecoveryRollback {
    private final IdentityFile file;
    private final StoredIdentity current;
    private final StoredIdentity previousIdentity;

    private RecoveryRollback(IdentityFile file, StoredIdentity current, StoredIdentity previousIdentity) {
        this.file = file;
        this.current = current;
        this.previousIdentity = previousIdentity;
    }

    /**
     * Locates the files that the recovery saved. Changes nothing.
     *
     * @throws StartRefusedException if the directory is not in the state that a recovery leaves
     */
    public static RecoveryRollback of(Disk disk, Path dataDirectory) throws StartRefusedException, IOException {
        DataDirectoryLayout directory = new DataDirectoryLayout(dataDirectory);
        IdentityFile file = new IdentityFile(disk, directory.raft());
        StoredIdentity current = read(file)
                .orElseThrow(() -> new StartRefusedException(
                        dataDirectory + " does not belong to a member", "specify the directory that was recovered"));
        for (StoredIdentity saved : saved(disk, directory)) {
            if (saved.equals(current) || isRecovered(saved, current)) {
                return new RecoveryRollback(file, current, saved);
            }
        }
        throw new StartRefusedException(
                current.nodeId()
                        + " was not recovered, or has been started since and may hold data that exists nowhere else",
                "keep this node running. Members of the previous epoch are fenced and must join as new members");
    }

    /**
     * Returns whether a recovery produced the current identity from the saved one, with no other change or start since.
     */
    private static boolean isRecovered(StoredIdentity saved, StoredIdentity current) {
        List<BootstrapRecord> foundings = current.foundings();
        return !foundings.isEmpty()
                && saved.withNewEpoch(
                                saved.nodeId(),
                                saved.address(),
                                saved.raftEnabled(),
                                foundings.get(foundings.size() - 1))
                        .equals(current);
    }

    private static List<StoredIdentity> saved(Disk disk, DataDirectoryLayout directory) throws IOException {
        List<StoredIdentity> saved = new ArrayList<>();
        if (!disk.exists(directory.setAside())) {
            return saved;
        }
        for (Path time : disk.list(directory.setAside())) {
            Path raft = time.resolve(directory.path().relativize(directory.raft()));
            if (disk.exists(raft)) {
                read(new IdentityFile(disk, raft)).ifPresent(saved::add);
            }
        }
        return saved;
    }

    private static Optional<StoredIdentity> read(IdentityFile file) throws IOException {
        try {
            return file.read();
        } catch (CorruptIdentityException unusable) {
            return Optional.empty();
        }
    }

    /** Returns whether the recovery has already been rolled back. */
    public boolean isDone() {
        return previousIdentity.equals(current);
    }

    /** Returns the identity that the rollback restores. */
    public StoredIdentity previousIdentity() {
        return previousIdentity;
    }

    /** Restores the previous identity durably. */
    public void execute() throws IOException {
        file.write(previousIdentity);
    }
}
