package io.raftkv.node;

import io.raftkv.api.HealthProblem;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.raft.EngineHangsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node's files were deleted or replaced while it is running. No I/O fails in that case: the process
 * keeps using unlinked files, which vanish when it exits. This class therefore checks which files the paths refer to.
 *
 * <p>If the cluster is safe without this node, the node leaves. Otherwise it stays and votes, because its open files
 * may be the last copy, but accepts no more data that could be lost with it. {@link #check} is called about once per
 * second.
 */
final class DataDirMonitor {
    /** One check is not enough, because the log briefly has no file while it is reset. */
    private static final int CHECKS_TO_CONFIRM = 2;
    /** Gives members that lost their files at the same time a chance to notice. Otherwise, all would leave together. */
    private static final int CHECKS_BETWEEN_PEER_QUERIES = 3;

    private static final Logger LOG = LoggerFactory.getLogger(DataDirMonitor.class);

    private final String nodeId;
    private final Path directory;
    private final FileIdentityCheck fileCheck;
    private final BooleanSupplier safeWithoutThisNode;
    private final Consumer<HealthProblem> leave;
    private int failedChecks;
    private boolean hasLeft;
    private volatile boolean lossConfirmed;
    private volatile boolean engineStopped;

    /** Checks that the data paths still refer to this node's files. */
    @FunctionalInterface
    interface FileIdentityCheck {
        /** @throws IOException if the check is inconclusive */
        boolean pathsReferToOwnFiles() throws IOException;
    }

    /** @param safeWithoutThisNode queries the other members, which may take a second */
    DataDirMonitor(
            String nodeId,
            Path directory,
            FileIdentityCheck fileCheck,
            BooleanSupplier safeWithoutThisNode,
            Consumer<HealthProblem> leave) {
        this.nodeId = nodeId;
        this.directory = directory;
        this.fileCheck = fileCheck;
        this.safeWithoutThisNode = safeWithoutThisNode;
        this.leave = leave;
    }

    void check() {
        if (hasLeft) {
            return;
        }
        if (lossConfirmed) {
            failedChecks++;
            if (failedChecks % CHECKS_BETWEEN_PEER_QUERIES == 0 && safeWithoutThisNode.getAsBoolean()) {
                hasLeft = true;
                leave.accept(
                        problem(
                                HealthProblem.FILES_DELETED,
                                "do not restart it: run raftkvctl replace " + nodeId
                                        + ", which copies the data from the other members (raftkvctl runbook show replace; in containers: raftkvctl runbook show containers)"));
            }
            return;
        }
        try {
            failedChecks = !engineStopped && fileCheck.pathsReferToOwnFiles() ? 0 : failedChecks + 1;
        } catch (IOException unknown) {
            LOG.debug("cannot check the node's data files reason={}", unknown.toString());
            return;
        }
        if (failedChecks >= CHECKS_TO_CONFIRM) {
            failedChecks = 0;
            lossConfirmed = true;
            LOG.error("files deleted while the node is running directory={}", directory);
        }
    }

    /**
     * Returns a thread-safe handler for engine failures. Without its files, the engine eventually fails, when the key
     * space needs a new table or a snapshot must be sent. Exiting would lose data that only this process holds and
     * misreport a disk failure, so only the engine stops and {@link #check} continues.
     *
     * @param onFatalError receives every failure that missing files do not explain
     */
    Consumer<Throwable> engineFailureHandler(Consumer<Throwable> onFatalError, Runnable stopEngine) {
        return failure -> {
            if (isCausedByMissingFiles(failure)) {
                engineStopped = true;
                stopEngine.run();
                LOG.error("raft engine stopping because its files are missing error=\"{}\"", failure.toString());
            } else {
                onFatalError.accept(failure);
            }
        };
    }

    private boolean isCausedByMissingFiles(Throwable failure) {
        if (failure instanceof Error
                || failure instanceof EngineHangsException
                || FsyncFailedException.isCauseOf(failure)) {
            return false;
        }
        try {
            return lossConfirmed || engineStopped || !fileCheck.pathsReferToOwnFiles();
        } catch (IOException unknown) {
            return false;
        }
    }

    boolean isLossConfirmed() {
        return lossConfirmed;
    }

    /** Returns the problem to report while the node stays because the cluster is not safe without it. */
    Optional<HealthProblem> problem() {
        return lossConfirmed && !hasLeft
                ? Optional.of(problem(
                        HealthProblem.FILES_MISSING,
                        "do not restart it. Save its data: "
                                + (engineStopped
                                        ? "raftkvctl kv list --stale and kv get --stale, because it serves"
                                                + " only stale reads"
                                        : "raftkvctl kv export FILE")
                                + ". In a cluster, first bring back or replace the other unavailable members"))
                : Optional.empty();
    }

    private HealthProblem problem(String code, String remedy) {
        return new HealthProblem(
                code,
                "the files of " + nodeId + " in " + directory
                        + " were deleted or replaced while it was running: data that exists only on this node will"
                        + " be lost when its process exits",
                remedy);
    }
}
