package io.raftkv.ctl.feature.backup.drill;

import io.raftkv.api.ErrorCode;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Checks that an unpacked backup restores correctly. The drill counts and hashes every restored key and compares the
 * results with the archive's metadata. It then starts an agent on the data, checks the agent's key count, and compares
 * sampled values with the live cluster.
 */
public final class BackupDrill {
    private final Path agentBinary;
    private final OfflineAgentRunner offlineAgent;
    private final Duration readyTimeout;
    private final DrillSampling sampling;
    private final Optional<AgentClient> live;

    /**
     * Creates a drill.
     *
     * @param agentBinary the raftkv-agent binary
     * @param offlineAgent runs that binary's offline commands on a data directory
     * @param readyTimeout how long to wait for the restored agent to become ready
     * @param live the backup's source cluster, if it is available for comparison
     */
    public BackupDrill(
            Path agentBinary,
            OfflineAgentRunner offlineAgent,
            Duration readyTimeout,
            DrillSampling sampling,
            Optional<AgentClient> live) {
        this.agentBinary = agentBinary;
        this.offlineAgent = offlineAgent.exitWithParent();
        this.readyTimeout = readyTimeout;
        this.sampling = sampling;
        this.live = live;
    }

    /**
     * Checks the unpacked data.
     *
     * @param point the restore point that was unpacked
     * @param readMillis the time taken to verify and unpack it
     * @throws UnrestorableException if the restored data does not match the backup's expected contents
     */
    public DrillResult verifyRestore(RestorePoint point, long readMillis, TemporaryRestoreDirectory place)
            throws IOException, UnrestorableException {
        String clusterId = point.clusterId().toString();
        StopWatch watch = new StopWatch();
        ReplayedState state = verifyState(point, place);
        long hashMillis = watch.lapMillis();
        try (ThrowawayAgent agent = ThrowawayAgent.start(agentBinary, place)) {
            agent.awaitReady(readyTimeout);
            long startMillis = watch.lapMillis();
            requireSame(
                    "keys in the restored agent",
                    state.keyCount(),
                    agent.client().stats().store().keyCount());
            ValueComparisonResult values =
                    new ValueComparison(agent.client(), live, clusterId).compareAll(state.sample(), sampling.seed());
            return new DrillResult(
                    clusterId,
                    state.index(),
                    point.stampMillis(),
                    state.keyCount(),
                    state.stateHash(),
                    values,
                    new DrillTimings(
                            readMillis, startMillis, readMillis + startMillis, hashMillis + watch.lapMillis()));
        }
    }

    private ReplayedState verifyState(RestorePoint point, TemporaryRestoreDirectory place)
            throws UnrestorableException {
        ReplayedState restored = hashState(place, point.last().index(), sampling.size());
        // Format 1 and plain tar archives record only the state at their snapshot.
        ArchivedStateSummary expected = point.state().orElse(ArchivedStateSummary.of(point.snapshot()));
        ReplayedState same = expected.index() == restored.index() ? restored : hashState(place, expected.index(), 0);
        requireSame("keys at index " + expected.index(), expected.keyCount(), same.keyCount());
        requireSame("state hash at index " + expected.index(), expected.stateHash(), same.stateHash());
        return restored;
    }

    private static void requireSame(String label, Object expected, Object actual) throws UnrestorableException {
        if (!expected.equals(actual)) {
            throw new UnrestorableException(label + ": the restore produced " + actual + " instead of " + expected);
        }
    }

    /** Computes the state hash at an index by scanning every key. */
    private ReplayedState hashState(TemporaryRestoreDirectory place, long index, int sampleSize)
            throws UnrestorableException {
        return ReplayedState.at(
                offlineAgent, place, index, List.of("--sample=" + sampleSize, "--seed=" + sampling.seed()));
    }

    /**
     * Compares sampled keys between a restored agent and the live cluster, if it is reachable. A key with the same
     * revision must have the same value and flags. Keys changed or deleted since the backup are inconclusive.
     */
    static final class ValueComparison {
        private final AgentClient restored;
        private final Optional<AgentClient> live;
        private final List<String> different = new ArrayList<>();
        private int same;
        private int changedSince;
        private String notCompared;

        /**
         * Creates a comparison.
         *
         * @param live any agent of the backup's source cluster
         */
        ValueComparison(AgentClient restored, Optional<AgentClient> live, String clusterId) {
            this.restored = restored;
            this.live = live;
            this.notCompared =
                    live.isEmpty() ? "there is no cluster to compare with" : skipReason(live.get(), clusterId);
        }

        private static String skipReason(AgentClient live, String clusterId) {
            try {
                live.health();
            } catch (CtlException e) {
                if (live.cluster().isEmpty()) {
                    return e.getMessage();
                }
            }
            Optional<ClusterTag> other =
                    live.cluster().filter(tag -> !tag.clusterId().equals(clusterId));
            return other.map(tag -> "the context is for another cluster, " + tag.shortId())
                    .orElse(null);
        }

        /**
         * Reads and compares the sampled keys.
         *
         * @param keys the keys found by scanning the restored files
         * @throws UnrestorableException if the restored agent lacks a key or returns a different revision than the
         *     files contain
         */
        ValueComparisonResult compareAll(List<SampledKey> keys, long seed) throws UnrestorableException {
            for (SampledKey key : keys) {
                StoredEntry restoredEntry = read(key);
                if (notCompared == null) {
                    compare(key, restoredEntry);
                }
            }
            return new ValueComparisonResult(keys.size(), seed, same, changedSince, different, notCompared);
        }

        private StoredEntry read(SampledKey key) throws UnrestorableException {
            try {
                StoredEntry entry = restored.read(key.bytes(), true);
                if (entry.revision() == key.revision()) {
                    return entry;
                }
            } catch (AgentException e) {
                if (e.errorCode() != ErrorCode.KEY_NOT_FOUND) {
                    throw e;
                }
            }
            throw new UnrestorableException("the restored agent did not return a key that exists in its data files");
        }

        private void compare(SampledKey key, StoredEntry restoredEntry) {
            try {
                StoredEntry liveEntry = live.orElseThrow().read(key.bytes(), true);
                if (liveEntry.revision() != restoredEntry.revision()) {
                    changedSince++;
                } else if (Arrays.equals(liveEntry.value(), restoredEntry.value())
                        && liveEntry.flags() == restoredEntry.flags()) {
                    same++;
                } else {
                    different.add(key.displayName());
                }
            } catch (AgentException e) {
                if (e.errorCode() == ErrorCode.KEY_NOT_FOUND) {
                    changedSince++;
                } else {
                    notCompared = e.getMessage();
                }
            } catch (CtlException unreachableNow) {
                notCompared = unreachableNow.getMessage();
            }
        }
    }
}
