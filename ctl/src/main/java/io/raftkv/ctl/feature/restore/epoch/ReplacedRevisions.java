package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Passes the revisions of the data that an operation replaces to its bootstrap node, as a {@link RevisionFloor}. Data that
 * cannot be read in time counts as revision 0, because it must not prevent the operation.
 */
public record ReplacedRevisions(Invocation invocation, NodeGroup nodes) {
    /** Covers the revisions that are not counted, such as those between an agent's last response and its stop. */
    static final long MARGIN = 1L << 22;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    /** Records the floor for a local directory that is about to be replaced, which needs no agent binary. */
    public static void recordLocal(DataLocation location) throws IOException {
        long highest = Math.max(
                StoredLog.revisionIn(location.data()),
                location.aside().map(StoredLog::revisionIn).orElse(0L));
        if (highest > 0 && Files.isDirectory(location.unpacked())) {
            Path file = location.unpacked().resolve(RevisionFloor.FILE_NAME);
            new AtomicFile(new LocalDisk(), file).write(Json.bytes(new RevisionFloor(highest)));
            Files.setOwner(file, Files.getOwner(location.unpacked()));
        }
    }

    /** Asks the running agents, which adds no downtime and includes a node whose files were deleted. */
    public void recordRunning(Path unpacked) {
        long highest = Collections.max(Parallel.map(nodes.all(), this::reported));
        raise(unpacked, highest == 0 ? 0 : highest + MARGIN);
    }

    /** Reads the data that was set aside, except that of running nodes if {@link #recordRunning} got a response. */
    public void recordSetAside(List<RestoreDestination> places) {
        boolean reported = floor(nodes.bootstrapNode().dataDirectory()) > 0;
        recordStopped(
                places.stream()
                        .filter(place -> place.aside() != null && !(reported && place.ran()))
                        .toList(),
                RestoreDestination::aside);
    }

    /** Skips the first epoch, whose revisions are below those of every later epoch. */
    public void recordStopped(List<RestoreDestination> places, Function<RestoreDestination, String> directory) {
        Parallel.map(places, place -> place.isInEpoch(1) ? 0L : stored(place.node(), directory.apply(place))).stream()
                .max(Long::compare)
                .ifPresent(highest -> raise(nodes.bootstrapNode().dataDirectory(), highest));
    }

    /** Returns the error to report if the bootstrap node has ignored the floor, as agent 1.6 does. */
    public Optional<CtlException> findReuse() {
        long current = reported(nodes.bootstrapNode());
        long floor = current == 0 ? 0 : floor(nodes.bootstrapNode().dataDirectory());
        return current >= floor
                ? Optional.empty()
                : Optional.of(new CtlException(
                        ExitCode.PARTIAL,
                        "the cluster is serving, but revisions and fencing tokens up to " + floor
                                + " may repeat, because a version before 2.0 started this epoch",
                        "restart the clients that hold locks or cache revisions, and reset the fencing tokens that other"
                                + " systems have recorded"));
    }

    private long reported(ManagedNode node) {
        try {
            AgentClient agent = invocation.client().at(node.http()).withTimeout(RESPONSE_TIMEOUT);
            return agent.stats().store().revision();
        } catch (CtlException unknown) {
            return 0;
        }
    }

    private long stored(String node, String directory) {
        return tryRead(new OfflineRecoveryRunner(invocation, entry(node), directory)::revision)
                .orElse(0L);
    }

    /** Reads from replaced data, and returns empty if that fails or stalls. */
    static <T> Optional<T> tryRead(Callable<T> reader) {
        FutureTask<T> read = new FutureTask<>(reader);
        DaemonThreads.start("replaced-data", read);
        try {
            return Optional.of(read.get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unreadable) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while reading the replaced data");
        } finally {
            read.cancel(true);
        }
    }

    private void raise(Path directory, long revision) {
        if (revision > 0 && revision > floor(directory)) {
            new UnpackedDirectory(invocation, nodes, directory)
                    .writeJson(RevisionFloor.FILE_NAME, new RevisionFloor(revision));
        }
    }

    private long floor(Path directory) {
        RemoteFile file = new RemoteFile(
                invocation.hosts().host(entry(nodes.bootstrapNode().id())),
                directory.resolve(RevisionFloor.FILE_NAME).toString());
        return RevisionFloor.parse(file.bytesIfExists()).revision();
    }

    private NodeEntry entry(String node) {
        return invocation.node(node);
    }
}
