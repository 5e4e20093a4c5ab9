package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Undoes a {@link ForcedRecovery}, for when the lost members come back after all. Possible only until the node is
 * started: after that, its log has entries of the new epoch, and members may have heard of it.
 *
 * <p>Only the identity goes back. The term stays above every term in which this node voted, so that it cannot vote
 * twice in one term. The caller holds the {@link DirectoryLock}.
 */
public final class RecoveryRollback {
    private final IdentityFile file;
    private final StoredIdentity now;
    private final StoredIdentity before;

    private RecoveryRollback(IdentityFile file, StoredIdentity now, StoredIdentity before) {
        this.file = file;
        this.now = now;
        this.before = before;
    }

    /**
     * Looks for the files that the recovery kept. Changes nothing.
     *
     * @throws StartRefusedException if this directory is not as a recovery left it
     */
    public static RecoveryRollback of(Disk disk, Path dataDirectory) throws StartRefusedException, IOException {
        DataDirectory directory = new DataDirectory(dataDirectory);
        IdentityFile file = new IdentityFile(disk, directory.raft());
        StoredIdentity now = read(file)
                .orElseThrow(() -> new StartRefusedException(
                        dataDirectory + " does not belong to a member", "specify the directory that was recovered"));
        for (StoredIdentity kept : kept(disk, directory)) {
            if (kept.equals(now) || isRecovered(kept, now)) {
                return new RecoveryRollback(file, now, kept);
            }
        }
        throw new StartRefusedException(
                now.nodeId()
                        + " was not recovered, or has been started since and may hold data that exists nowhere else",
                "keep this node running. Members of the previous epoch are fenced and must join as new members");
    }

    /** Whether a recovery turned one into the other, with nothing in between, not even a start. */
    private static boolean isRecovered(StoredIdentity kept, StoredIdentity now) {
        List<BootstrapRecord> foundings = now.foundings();
        return !foundings.isEmpty()
                && kept.refounded(
                                kept.nodeId(), kept.address(), kept.raftEnabled(), foundings.get(foundings.size() - 1))
                        .equals(now);
    }

    private static List<StoredIdentity> kept(Disk disk, DataDirectory directory) throws IOException {
        List<StoredIdentity> kept = new ArrayList<>();
        if (!disk.exists(directory.setAside())) {
            return kept;
        }
        for (Path time : disk.list(directory.setAside())) {
            Path raft = time.resolve(directory.path().relativize(directory.raft()));
            if (disk.exists(raft)) {
                read(new IdentityFile(disk, raft)).ifPresent(kept::add);
            }
        }
        return kept;
    }

    private static Optional<StoredIdentity> read(IdentityFile file) throws IOException {
        try {
            return file.read();
        } catch (CorruptIdentityException unusable) {
            return Optional.empty();
        }
    }

    /** Whether it has already been undone. */
    public boolean isDone() {
        return before.equals(now);
    }

    /** The member as it was, and will be. */
    public StoredIdentity before() {
        return before;
    }

    /** Durable when this returns. */
    public void carryOut() throws IOException {
        file.write(before);
    }
}
