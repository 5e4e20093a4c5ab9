package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * The result of {@code offline hash}: the state's hash and totals at one index, recomputed from its keys.
 *
 * @param committed the last index known to be committed; later entries may never have reached a quorum
 * @param replayedFrom the snapshot's index, or 0 for the beginning of the log
 * @param sample keys sampled from the whole key space, or {@code null} unless requested
 * @param earlierHashes the hashes that the replay passed through, by index, or {@code null} unless requested
 */
record StateHashReport(
        String dataDir,
        String clusterId,
        long index,
        long term,
        long epoch,
        String stateHash,
        long keyCount,
        long dataBytes,
        long revision,
        long stampMillis,
        long committed,
        long replayedFrom,
        List<SamplingReader.SampledKey> sample,
        Map<Long, String> earlierHashes) {
    /**
     * @param sampleSize the number of keys to sample
     * @param seed the sampling seed
     * @throws OfflineException if the state at {@code index} is corrupt or cannot be rebuilt
     */
    static StateHashReport at(
            Disk disk,
            DataDirectoryReport report,
            Long index,
            List<Long> earlierIndexes,
            Path workDirectory,
            int sampleSize,
            long seed,
            LongConsumer progress)
            throws IOException {
        RecoverableRange range = RecoverableRange.of(report);
        long targetIndex = index != null ? index : highestIndex(report, range);
        NavigableSet<Long> stops = new TreeSet<>(earlierIndexes);
        stops.add(targetIndex);
        if (stops.last() > targetIndex) {
            throw new OfflineException(
                    AgentExitCode.USAGE,
                    "entry " + stops.last() + " is after entry " + targetIndex,
                    "--also-at with an earlier entry");
        }
        ReplayBase base = range.baseOf(stops.first())
                .filter(first -> range.lastIndexByBase().get(first) >= targetIndex)
                .orElseThrow(() -> new OfflineException(
                        AgentExitCode.NOT_FOUND,
                        "the state at index " + (stops.size() == 1 ? "" : stops.first() + " to ") + targetIndex
                                + " cannot be rebuilt from " + report.path(),
                        "--at-index with one of: " + range.describe()));
        try (RebuiltState state = RebuiltState.of(disk, report, base, base.index(), workDirectory)) {
            Map<Long, String> hashes = state.replayThrough(report, stops, progress);
            SamplingReader sample = new SamplingReader(state.reader(), sampleSize, seed);
            state.verifyTotals(report, sample);
            StateHeader header = state.header();
            return new StateHashReport(
                    report.path().toString(),
                    report.clusterId().map(Object::toString).orElse(null),
                    header.applied().index(),
                    header.applied().term(),
                    header.epoch(),
                    header.hash().toHex(),
                    header.keyCount(),
                    header.dataBytes(),
                    header.revision(),
                    header.stampMillis(),
                    range.knownCommitted(),
                    base.index(),
                    sampleSize == 0 ? null : sample.keys(),
                    earlierIndexes.isEmpty() ? null : hashes);
        }
    }

    private static long highestIndex(DataDirectoryReport report, RecoverableRange range) throws OfflineException {
        return range.highest()
                .orElseThrow(() -> RebuiltState.corruptionError(
                        report,
                        "no state can be rebuilt from " + report.path()
                                + ": no snapshot can be used, and the log does not begin with entry 1"));
    }

    TextOutputBuilder lines() {
        TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                .field("state hash", stateHash)
                .field("index", index + " (term " + term + ", epoch " + epoch + ")")
                .field("keys", keyCount + " (" + dataBytes + " bytes)")
                .field("revision", revision)
                .field("stamp", TextOutputBuilder.time(stampMillis))
                .field("cluster", clusterId)
                .field(
                        "committed",
                        index <= committed
                                ? "yes"
                                : "up to " + committed + "; only the other members know whether " + (committed + 1)
                                        + " to " + index + " are committed too");
        if (earlierHashes != null) {
            earlierHashes.forEach((at, hash) -> textOutputBuilder.field("hash at " + at, hash));
        }
        if (sample != null) {
            textOutputBuilder.table(
                    List.of("SAMPLED KEY", "REVISION"),
                    sample.stream()
                            .map(one -> List.of(
                                    new PrintableBytes(one.key(), one.encoding()).text(),
                                    Long.toString(one.revision())))
                            .toList());
        }
        return textOutputBuilder;
    }
}
