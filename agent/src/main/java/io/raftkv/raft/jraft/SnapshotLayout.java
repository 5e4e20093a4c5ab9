package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.FileSource;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.raftkv.command.LogPosition;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Defines the snapshot directory layout that the engine's {@code LocalSnapshotStorage} reads: {@code snapshot_<index>/}
 * with plain file names and one metadata file. The metadata is a protobuf message preceded by its type name and length.
 */
final class SnapshotLayout {
    static final String META_FILE = "__raft_snapshot_meta";
    static final String PREFIX = "snapshot_";

    private SnapshotLayout() {}

    static String directoryName(long index) {
        return PREFIX + index;
    }

    static long indexOf(Path directory) {
        return Long.parseLong(directory.getFileName().toString().substring(PREFIX.length()));
    }

    static GroupConfiguration configuration(SnapshotMeta meta) {
        return new GroupConfiguration(
                addresses(meta.getPeersList()),
                addresses(meta.getLearnersList()),
                addresses(meta.getOldPeersList()),
                addresses(meta.getOldLearnersList()));
    }

    /** Encodes the content of {@link #META_FILE}. */
    static byte[] meta(LogPosition position, Membership membership, Collection<String> fileNames) {
        SnapshotMeta.Builder snapshot =
                SnapshotMeta.newBuilder().setLastIncludedIndex(position.index()).setLastIncludedTerm(position.term());
        membership.voters().forEach(voter -> snapshot.addPeers(voter.toString()));
        membership.nonvoters().forEach(nonvoter -> snapshot.addLearners(nonvoter.toString()));
        LocalSnapshotPbMeta.Builder local = LocalSnapshotPbMeta.newBuilder().setMeta(snapshot);
        for (String name : fileNames) {
            local.addFiles(LocalSnapshotPbMeta.File.newBuilder()
                    .setName(name)
                    .setMeta(LocalFileMeta.newBuilder().setSource(FileSource.FILE_SOURCE_LOCAL)));
        }
        byte[] typeName = LocalSnapshotPbMeta.getDescriptor().getFullName().getBytes(StandardCharsets.UTF_8);
        byte[] message = local.build().toByteArray();
        return ByteBuffer.allocate(2 * Integer.BYTES + typeName.length + message.length)
                .putInt(typeName.length)
                .put(typeName)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /**
     * Decodes the metadata file.
     *
     * @throws IOException if {@code content} is not in the format of {@link #meta}
     */
    static SnapshotMeta decodeMeta(byte[] content) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(content);
        try {
            buffer.position(Integer.BYTES + buffer.getInt());
            byte[] message = new byte[buffer.getInt()];
            buffer.get(message);
            return LocalSnapshotPbMeta.parseFrom(message).getMeta();
        } catch (RuntimeException e) {
            throw new IOException("invalid snapshot metadata", e);
        }
    }

    private static List<PeerAddress> addresses(List<String> texts) {
        return texts.stream().map(PeerAddress::parse).toList();
    }
}
