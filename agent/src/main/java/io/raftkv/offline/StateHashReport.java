package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.offline.HashCommand.SamplingReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What {@code offline hash} finds: the state at one index, counted from its keys.
 *
 * @param committed up to which index everything is certainly committed; beyond it, entries may be of an attempt
 *     that never reached a majority
 * @param replayedFrom the snapshot's index, 0 for the beginning of the log
 * @param sample keys chosen over the whole key space, {@code null} unless asked for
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
        List<SamplingReader.SampledKey> sample) {
    /**
     * @param sampleSize how many keys to name as well
     * @param seed of their choice
     * @throws OfflineException if the state at {@code index} cannot be rebuilt, or is damaged
     */
    static StateHashReport at(
            Disk disk, DataDirectoryReport reading, Long index, Path workDirectory, int sampleSize, long seed)
            throws IOException {
        RecoverableRange reach = RecoverableRange.of(reading);
        long wanted = index != null ? index : highest(reading, reach);
        ReplayBase base = reach.baseOf(wanted)
                .orElseThrow(() -> new OfflineException(
                        AgentExitCode.NOT_FOUND,
                        "the state at index " + wanted + " cannot be rebuilt from " + reading.path(),
                        "--at-index with one of: " + reach.text()));
        try (RebuiltState state = RebuiltState.of(disk, reading, base, wanted, workDirectory)) {
            SamplingReader sample = new SamplingReader(state.reader(), sampleSize, seed);
            state.verifiedTotals(reading, sample);
            StateHeader header = state.header();
            return new StateHashReport(
                    reading.path().toString(),
                    reading.clusterId().map(Object::toString).orElse(null),
                    header.applied().index(),
                    header.applied().term(),
                    header.epoch(),
                    header.hash().toHex(),
                    header.keyCount(),
                    header.dataBytes(),
                    header.revision(),
                    header.stampMillis(),
                    reach.knownCommitted(),
                    base.index(),
                    sampleSize == 0 ? null : sample.keys());
        }
    }

    private static long highest(DataDirectoryReport reading, RecoverableRange reach) throws OfflineException {
        return reach.highest()
                .orElseThrow(() -> RebuiltState.damaged(
                        reading,
                        "no state can be rebuilt from " + reading.path()
                                + ": no snapshot can be used, and the log does not begin with entry 1"));
    }

    TextOutputBuilder lines() {
        TextOutputBuilder lines = new TextOutputBuilder()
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
        if (sample != null) {
            lines.table(
                    List.of("SAMPLED KEY", "REVISION"),
                    sample.stream()
                            .map(one -> List.of(
                                    new PrintableBytes(one.key(), one.encoding()).text(),
                                    Long.toString(one.revision())))
                            .toList());
        }
        return lines;
    }
}
