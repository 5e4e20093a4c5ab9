package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.raft.EngineFileStore;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.TermAndVoteFile;
import io.raftkv.raft.TermReadResult;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.snapshot.SnapshotMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements {@link EngineFileStore} for SOFAJRaft, whose snapshot directory is {@code raft/snapshot}. */
public final class JraftFileStore implements EngineFileStore {
    static {
        EngineLibraryConfigurer.apply();
    }

    static final String SNAPSHOT_DIRECTORY = "snapshot";

    private final Disk disk;
    private final Path raftDirectory;
    private final Path snapshots;
    private final TermAndVoteFile termAndVote;

    /**
     * Creates an instance without accessing the disk.
     *
     * @param raftDirectory {@code <data dir>/raft}, which the first write creates
     */
    public JraftFileStore(Disk disk, Path raftDirectory) {
        this.disk = disk;
        this.raftDirectory = raftDirectory;
        this.snapshots = raftDirectory.resolve(SNAPSHOT_DIRECTORY);
        this.termAndVote = new TermAndVoteFile(disk, raftDirectory);
    }

    @Override
    public TermReadResult readTermAndVote() throws IOException {
        return termAndVote.read();
    }

    @Override
    public void writeTermAndVote(TermAndVote value) throws IOException {
        disk.createDirectories(raftDirectory);
        termAndVote.write(value);
    }

    @Override
    public void placeSnapshot(Path directory, SnapshotManifest manifest) throws IOException {
        clearSnapshot();
        Path target = snapshots.resolve(SnapshotLayout.directoryName(manifest.index()));
        disk.createDirectories(target);
        List<String> names = new ArrayList<>();
        for (SnapshotFileEntry file : manifest.files()) {
            disk.link(directory.resolve(file.name()), target.resolve(file.name()));
            names.add(file.name());
        }
        write(target.resolve(SnapshotManifest.FILE_NAME), SnapshotManifestCodec.encode(manifest));
        names.add(SnapshotManifest.FILE_NAME);
        LogPosition position = new LogPosition(manifest.term(), manifest.index());
        write(target.resolve(SnapshotLayout.META_FILE), SnapshotLayout.meta(position, membership(manifest), names));
        disk.syncDirectory(target);
        disk.syncDirectory(snapshots);
    }

    @Override
    public void clearSnapshot() throws IOException {
        disk.deleteTree(snapshots);
        disk.createDirectories(snapshots);
        disk.syncDirectory(raftDirectory);
    }

    /** Returns the snapshot that the engine will start from, if any. */
    Optional<SnapshotMeta> placedSnapshot() throws IOException {
        List<Path> directories = snapshotDirectories();
        if (directories.isEmpty()) {
            return Optional.empty();
        }
        if (directories.size() > 1) {
            throw new IOException(
                    snapshots + " holds " + directories.size() + " snapshots, but there should be at most one");
        }
        return Optional.of(SnapshotLayout.decodeMeta(read(directories.get(0).resolve(SnapshotLayout.META_FILE))));
    }

    List<Path> snapshotDirectories() throws IOException {
        return disk.list(snapshots).stream()
                .filter(path -> path.getFileName().toString().startsWith(SnapshotLayout.PREFIX))
                .toList();
    }

    private static Membership membership(SnapshotManifest manifest) {
        List<PeerAddress> voters = new ArrayList<>();
        List<PeerAddress> nonvoters = new ArrayList<>();
        for (SnapshotMember member : manifest.members()) {
            (member.suffrage().equals("Voter") ? voters : nonvoters).add(PeerAddress.parse(member.address()));
        }
        return new Membership(voters, nonvoters);
    }

    private void write(Path file, byte[] content) throws IOException {
        try (var created = disk.create(file)) {
            created.write(ByteBuffer.wrap(content), 0);
            created.sync();
        }
    }

    private byte[] read(Path file) throws IOException {
        try (var opened = disk.openForReading(file)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(opened.size()));
            while (content.hasRemaining()) {
                if (opened.read(content, content.position()) < 0) {
                    throw new IOException(file + " ended early");
                }
            }
            return content.array();
        }
    }
}
