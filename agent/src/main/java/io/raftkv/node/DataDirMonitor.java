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
 * Notices that somebody has deleted this node's files, or put others in their place, while it runs. Nothing fails then:
 * the process goes on with files that have no name any more, and all of it is gone when it ends. So it looks at what is
 * found under the names. If the others are safe without it, the node leaves the cluster. Else it stays and votes, because
 * what it has open may be the last copy, but takes no more that could be lost with it. {@link #check} is called about once
 * a second.
 */
final class DataDirMonitor {
    /** The log has no file for a moment while it starts over. */
    private static final int CHECKS_TO_CONFIRM = 2;
    /** Others whose files went at the same moment have to notice first, or all would leave together. */
    private static final int CHECKS_BETWEEN_PEER_QUERIES = 3;

    private static final Logger log = LoggerFactory.getLogger(DataDirMonitor.class);

    private final String nodeId;
    private final Path directory;
    private final FileIdentityCheck fileCheck;
    private final BooleanSupplier safeWithoutThisNode;
    private final Consumer<HealthProblem> leave;
    private int failedChecks;
    private boolean hasLeft;
    private volatile boolean lossConfirmed;
    private volatile boolean engineStopped;

    /** What is found under the names of this node's files. */
    @FunctionalInterface
    interface FileIdentityCheck {
        /** @throws IOException when nobody can tell, which proves nothing */
        boolean pathsReferToOwnFiles() throws IOException;
    }

    /** @param safeWithoutThisNode asks the others, and may take a second */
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
                leave.accept(problem(
                        HealthProblem.FILES_DELETED,
                        "do not restart it: run raftkvctl replace " + nodeId
                                + ", which copies the data from the other members (raftkvctl runbook show replace)"));
            }
            return;
        }
        try {
            failedChecks = !engineStopped && fileCheck.pathsReferToOwnFiles() ? 0 : failedChecks + 1;
        } catch (IOException unknown) {
            log.debug("cannot check the node's data files reason={}", unknown.toString());
            return;
        }
        if (failedChecks >= CHECKS_TO_CONFIRM) {
            failedChecks = 0;
            lossConfirmed = true;
            log.error("files deleted while the node is running directory={}", directory);
        }
    }

    /**
     * What to do with failures of the engine. Without its files it fails sooner or later: when the key space needs a new table,
     * or a snapshot has to be sent. To end the process then would lose what only it holds, and blame the disk. So only the engine
     * stops, and {@link #check} goes on. Safe for any thread.
     *
     * @param onFatalError gets every other failure, also one that missing files do not explain
     */
    Consumer<Throwable> engineFailureHandler(Consumer<Throwable> onFatalError, Runnable stopEngine) {
        return failure -> {
            if (isCausedByMissingFiles(failure)) {
                engineStopped = true;
                stopEngine.run();
                log.error("raft engine stopping because its files are missing error=\"{}\"", failure.toString());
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

    /** What to do while the node stays, because the others are not safe without it. */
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
