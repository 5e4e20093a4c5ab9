package io.raftkv.ctl.feature.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Brings a verified backup back and proves it, in this order: every key of the restored files is read, counted and
 * hashed, and both compared with what the archive says; an agent starts on them; it has as many keys; sampled ones have
 * the bytes that the living cluster has.
 */
public final class BackupDrill {
    private final Path agentBinary;
    private final OfflineAgentRunner offlineAgent;
    private final Duration readyTimeout;
    private final DrillSampling sampling;
    private final Optional<AgentClient> live;

    /**
     * @param agentBinary raftkv-agent
     * @param offlineAgent the same program, for the data directory of a stopped node
     * @param readyTimeout until the restored agent must be ready
     * @param live the cluster that the backup is of, as far as there is one to compare with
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
     * @param point that was unpacked there
     * @param readMillis how long it took to verify and to unpack it
     * @throws UnrestorableException if what came back is not what the backup should hold
     */
    public DrillResult verifyRestore(RestorePoint point, long readMillis, TemporaryRestoreDirectory place)
            throws IOException, UnrestorableException {
        String clusterId = point.clusterId().toString();
        StopWatch watch = new StopWatch();
        RestoredState state = verifyState(point, place);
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

    private RestoredState verifyState(RestorePoint point, TemporaryRestoreDirectory place)
            throws UnrestorableException {
        RestoredState restored = hashState(place, point.last().index(), sampling.size());
        // Archives of format 1 and of plain tar only know the state at their snapshot.
        ArchivedState expected = point.state().orElse(ArchivedState.of(point.snapshot()));
        RestoredState same = expected.index() == restored.index() ? restored : hashState(place, expected.index(), 0);
        requireSame("keys at index " + expected.index(), expected.keyCount(), same.keyCount());
        requireSame("state hash at index " + expected.index(), expected.stateHash(), same.stateHash());
        return restored;
    }

    private static void requireSame(String label, Object expected, Object actual) throws UnrestorableException {
        if (!expected.equals(actual)) {
            throw new UnrestorableException(label + ": the restore produced " + actual + " instead of " + expected);
        }
    }

    /** By a full scan of every key. */
    private RestoredState hashState(TemporaryRestoreDirectory place, long index, int sampleSize)
            throws UnrestorableException {
        StringBuilder stdout = new StringBuilder();
        List<String> arguments = new ArrayList<>(List.of("hash", "-o", "json", "--at-index=" + index));
        arguments.addAll(List.of("--sample=" + sampleSize, "--seed=" + sampling.seed()));
        arguments.addAll(
                List.of("--work-dir=" + place.path(), "--", place.data().toString()));
        try {
            offlineAgent.run(arguments, line -> stdout.append(line).append('\n'));
            return Json.mapper().readValue(stdout.toString(), RestoredState.class);
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    agentBinary + " did not return JSON",
                    "check that the CLI and the agent have the same version: raftkv-agent --version",
                    e);
        } catch (CtlException e) {
            place.requireUninterrupted();
            boolean missing = e.exitCode() == ExitCode.NOT_FOUND && !(e instanceof HostException);
            if (e.exitCode() == ExitCode.DAMAGED || missing) {
                throw new UnrestorableException(e.getMessage());
            }
            throw e;
        }
    }

    /** What {@code raftkv-agent offline hash} says: counted from every key, never from what a header claims. */
    record RestoredState(long index, long keyCount, String stateHash, List<SampledKey> sample) {
        RestoredState {
            sample = sample == null ? List.of() : List.copyOf(sample);
        }
    }

    /**
     * A key that {@code raftkv-agent offline hash --sample} chose.
     *
     * @param encoding {@code utf8}, or {@code base64} for other bytes
     */
    record SampledKey(String key, String encoding, long revision) {
        byte[] bytes() {
            return encoding.equals("base64") ? Base64.getDecoder().decode(key) : key.getBytes(StandardCharsets.UTF_8);
        }

        /** For people. */
        String displayName() {
            return encoding.equals("base64") ? "base64:" + key : key;
        }
    }

    /**
     * Reads sampled keys from a restored agent, and from the living cluster where that can be reached: a key that has
     * the same revision there must have the same bytes. One that was changed or deleted since proves nothing.
     */
    static final class ValueComparison {
        private final AgentClient restored;
        private final Optional<AgentClient> live;
        private final List<String> different = new ArrayList<>();
        private int same;
        private int changedSince;
        private String notCompared;

        /** @param live any agent of the cluster that the backup is of */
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
         * @param keys of the restored state, as a scan of its files found them
         * @throws UnrestorableException if the restored agent gives another revision than the files, or none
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
                } else if (Arrays.equals(liveEntry.value(), restoredEntry.value())) {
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
