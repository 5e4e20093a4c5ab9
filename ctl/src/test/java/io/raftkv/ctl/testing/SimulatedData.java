package io.raftkv.ctl.testing;

import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.DataMover;
import io.raftkv.datadir.FileView;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Simulates the data directory of a {@link SimulatedNode} and the moves that operations apply to it. */
public final class SimulatedData implements FileView, DataMover {
    /** The contents of the data directory. */
    public enum Content {
        NONE,
        /** The data from before the operation. */
        OLD,
        PROVIDED,
        JOINED
    }

    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    Content content = Content.NONE;
    /** Whether the directory is marked so that its node can only join a cluster and cannot bootstrap one. */
    boolean marked;

    private boolean aside;
    private boolean deleted;
    private boolean kept;

    SimulatedData(SimulatedCluster cluster, SimulatedNode node) {
        this.cluster = cluster;
        this.node = node;
    }

    public Content content() {
        return content;
    }

    public boolean isAside() {
        return aside;
    }

    public boolean isDeleted() {
        return deleted;
    }

    public boolean isMarked() {
        return cluster.ask(() -> marked);
    }

    public void mark(boolean joins) {
        cluster.call(() -> {
            node.requireDown("it is made ready to join");
            if (joins && content == Content.OLD) {
                cluster.violations.add(node.id() + ": its old data was still there");
            }
            marked = joins;
        });
    }

    private boolean hasContents() {
        return content == Content.OLD || content == Content.JOINED || marked;
    }

    @Override
    public boolean exists(Path path) {
        return cluster.ask(() -> {
            if (path.toString().contains(".removed.")) {
                return aside;
            }
            return path.endsWith("raft")
                    ? content == Content.OLD || content == Content.JOINED
                    : content != Content.NONE;
        });
    }

    @Override
    public boolean isMountPoint(Path directory) {
        return false;
    }

    @Override
    public Optional<Path> linkTarget(Path path) {
        return Optional.empty();
    }

    @Override
    public long usableBytes(Path path) {
        return Long.MAX_VALUE;
    }

    @Override
    public long usedBytes(Path directory) {
        return directory.endsWith("raft") ? node.measureReceivedBytes() : 0;
    }

    @Override
    public boolean hasContents(Path directory, Set<String> except) {
        return cluster.ask(this::hasContents);
    }

    @Override
    public Optional<Path> move(DataMove move, DataLocation location) {
        cluster.call(() -> {
            node.requireDown("its data is moved");
            switch (move) {
                case PROVIDE -> content = content == Content.NONE ? Content.PROVIDED : content;
                case SET_ASIDE -> setAside();
                case DELETE -> {
                    setAside();
                    if (node.isMember()) {
                        cluster.violations.add(node.id() + " is a member while its data is deleted");
                    }
                    aside = false;
                    deleted = true;
                }
                case PUT_BACK -> putBack();
                case KEEP -> {
                    if (hasContents() && (aside || location.aside().isEmpty())) {
                        kept = true;
                        content = Content.NONE;
                        marked = false;
                    }
                }
                default -> throw new UnsupportedOperationException(move.name());
            }
        });
        return kept ? Optional.of(location.aborted()) : Optional.empty();
    }

    private void setAside() {
        if (!aside && content == Content.OLD) {
            aside = true;
            content = Content.NONE;
        }
    }

    private void putBack() {
        if (aside) {
            if (hasContents()) {
                cluster.violations.add(node.id() + ": the old data covers what is there");
            }
            aside = false;
            content = Content.OLD;
        }
    }
}
