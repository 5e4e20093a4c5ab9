package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.TermAndVoteFile;
import io.raftkv.raft.TermReadResult;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores JRaft's term and vote in a {@link TermAndVoteFile}. A failed write is fatal, because the engine would continue
 * regardless, and a node that loses its vote can elect two leaders in one term.
 *
 * <p>A deleted data directory is the exception. The node's identity was deleted with it, so no later process can vote
 * as this node, and keeping the vote in memory is sufficient. Exiting would lose the deleted files that this process
 * still has open.
 */
final class JraftTermStorage implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(JraftTermStorage.class);

    private final TermAndVoteFile file;
    private final DiskOperationTracker diskOperationTracker;
    private final Consumer<Throwable> fatal;

    private volatile TermAndVote current = TermAndVote.withoutVote(0);

    JraftTermStorage(TermAndVoteFile file, DiskOperationTracker diskOperationTracker, Consumer<Throwable> fatal) {
        this.file = file;
        this.diskOperationTracker = diskOperationTracker;
        this.fatal = fatal;
    }

    /**
     * Loads the stored term and vote.
     *
     * @throws IOException if the file is damaged, because a node that has lost its vote must not vote again
     */
    void load() throws IOException {
        TermReadResult result = file.read();
        if (result instanceof TermReadResult.Whole intact) {
            current = intact.value();
        } else if (result instanceof TermReadResult.Damaged damaged) {
            throw new IOException(damaged.reason());
        }
    }

    long term() {
        return current.term();
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        return true;
    }

    @Override
    public void shutdown() {
        // Every change has already been fsynced.
    }

    @Override
    public boolean setTerm(long term) {
        return store(new TermAndVote(term, current.vote()));
    }

    @Override
    public long getTerm() {
        return current.term();
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return store(new TermAndVote(current.term(), vote(peer)));
    }

    @Override
    public PeerId getVotedFor() {
        return current.vote().map(PeerConverter::toEngine).orElseGet(PeerId::emptyPeer);
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId peer) {
        return store(new TermAndVote(term, vote(peer)));
    }

    private synchronized boolean store(TermAndVote next) {
        if (next.equals(current)) {
            return true;
        }
        try (var tracked = diskOperationTracker.begin("a write of the term and vote")) {
            file.write(next);
        } catch (NoSuchFileException deleted) {
            LOG.warn("term and vote are kept in memory only, their directory is gone term={}", next.term());
        } catch (IOException e) {
            fatal.accept(e);
            return false;
        }
        current = next;
        return true;
    }

    private static Optional<PeerAddress> vote(PeerId peer) {
        return peer == null || peer.isEmpty() ? Optional.empty() : Optional.of(PeerConverter.fromEngine(peer));
    }
}
