package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.KeySpaceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a snapshot on a dedicated thread, then gives the engine a hard-linked copy. The engine compacts its log
 * only after receiving the copy, so the published snapshot is always durable first.
 */
final class SnapshotSaver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);

    private final Disk disk;
    private final ReplicatedStateMachine state;
    private final Executor executor;
    private final Consumer<Throwable> fatal;

    private volatile IOException failure;

    SnapshotSaver(Disk disk, ReplicatedStateMachine state, Executor executor, Consumer<Throwable> fatal) {
        this.disk = disk;
        this.state = state;
        this.executor = executor;
        this.fatal = fatal;
    }

    void save(SnapshotWriter writer, Closure done) {
        try {
            executor.execute(() -> done.run(publish(writer)));
        } catch (RejectedExecutionException e) {
            done.run(new Status(RaftError.ESTOP, "the engine is closing"));
        }
    }

    /** Publishes a snapshot without a copy for the engine. */
    CompletableFuture<SnapshotManifest> publishOnly() {
        CompletableFuture<SnapshotManifest> result = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(state.publish().manifest());
                } catch (IOException | RuntimeException e) {
                    result.completeExceptionally(handleFailure(e));
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    new ProposalRejectedException(ProposalRejectionReason.STOPPED, "the engine is closing"));
        }
        return result;
    }

    /** Returns the last attempt's failure, or {@code null} if it succeeded. */
    IOException failure() {
        return failure;
    }

    private Status publish(SnapshotWriter writer) {
        failure = null;
        try {
            PublishedSnapshot snapshot = state.publish();
            Path copy = Path.of(writer.getPath());
            for (Path file : disk.list(snapshot.directory())) {
                String name = file.getFileName().toString();
                disk.link(file, copy.resolve(name));
                writer.addFile(name);
            }
            disk.syncDirectory(copy);
            return Status.OK();
        } catch (IOException | RuntimeException e) {
            // The engine must not see an I/O error, or it would stop itself.
            failure = handleFailure(e);
            return new Status(RaftError.EINTERNAL, "snapshot failed: %s", e.getMessage());
        }
    }

    /**
     * Handles a failed snapshot. Unless the disk has failed, it costs only disk space: the log is kept, and the next
     * snapshot starts with new files.
     */
    private IOException handleFailure(Exception cause) {
        if (isDiskFailure(cause)) {
            // The next snapshot would hard-link the same file and fsync it again. That could succeed without making the
            // data durable, and the log with the same data would then be deleted.
            fatal.accept(cause);
        }
        LOG.warn("snapshot failed reason={}", cause.toString());
        return cause instanceof IOException known ? known : new IOException(cause.getMessage(), cause);
    }

    /**
     * Returns whether the disk has failed. A full disk does not count, because it is recoverable and leaves no data in
     * doubt.
     */
    private static boolean isDiskFailure(Exception failure) {
        return FsyncFailedException.isCauseOf(failure)
                || failure instanceof KeySpaceException stateFailure && !stateFailure.isOutOfSpace();
    }
}
