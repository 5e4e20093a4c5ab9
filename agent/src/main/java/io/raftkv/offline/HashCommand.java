package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.check.Check;
import io.raftkv.command.Bytes;
import io.raftkv.command.Space;
import io.raftkv.disk.Disk;
import io.raftkv.node.start.DirectoryReading;
import io.raftkv.offline.OfflineSubcommand.Lines;
import io.raftkv.offline.OfflineSubcommand.WorkDirectory;
import io.raftkv.offline.StateDiff.ShownBytes;
import io.raftkv.store.KeyRange;
import io.raftkv.store.KeySpaceReader;
import io.raftkv.store.StateHeader;
import io.raftkv.store.StoredValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkv-agent offline hash}. */
@Command(
        name = "hash",
        description = {
            "Compute the state hash of a stopped node.",
            "Rebuilds the state from the node's snapshot and WAL, and hashes every key."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline hash /var/lib/raftkv",
            "  raftkv-agent offline hash --at-index 120000 /var/lib/raftkv"
        })
final class HashCommand extends OfflineSubcommand {
    @Mixin
    private WorkDirectory workDirectory;

    @Option(
            names = "--at-index",
            paramLabel = "N",
            description = "Hash the state after entry N (default: the node's last entry).")
    private Long index;

    @Option(
            names = "--sample",
            paramLabel = "N",
            defaultValue = "0",
            description = "Also list N keys, sampled across the whole key space. Values are not shown.")
    private int sampleSize;

    @Option(names = "--seed", paramLabel = "S", defaultValue = "0", description = "Seed for the sample (default: 0).")
    private long seed;

    @Option(
            names = "--when-told",
            description = "Wait for a line on standard input before starting. Use this when another process is"
                    + " still writing DATA_DIR.")
    private boolean whenTold;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        requireNotNegative("--sample", sampleSize, 100);
        if (whenTold && new BufferedReader(new InputStreamReader(System.in)).readLine() == null) {
            throw new OfflineException(
                    AgentExitCode.REFUSED, "standard input ended before a line arrived", "run it without --when-told");
        }
        try (StoppedDirectory stopped = StoppedDirectory.toRead(disk, directory)) {
            DirectoryReading reading = stopped.readingWithoutDigests(disk);
            sayDamage(reading);
            StateFigures figures = StateFigures.at(disk, reading, index, workDirectory.path(), sampleSize, seed);
            print("StateHash", figures, figures.lines());
            return AgentExitCode.OK;
        }
    }

    /**
     * What {@code offline hash} finds: the state at one index, counted from its keys.
     *
     * @param committed up to which index everything is certainly committed; beyond it, entries may be of an attempt
     *     that never reached a majority
     * @param replayedFrom the snapshot's index, 0 for the beginning of the log
     * @param sample keys chosen over the whole key space, {@code null} unless asked for
     */
    record StateFigures(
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
            List<KeySample.SampledKey> sample) {
        /**
         * @param sampleSize how many keys to name as well
         * @param seed of their choice
         * @throws OfflineException if the state at {@code index} cannot be rebuilt, or is damaged
         */
        static StateFigures at(
                Disk disk, DirectoryReading reading, Long index, Path workDirectory, int sampleSize, long seed)
                throws IOException {
            Reach reach = Reach.of(reading);
            long wanted = index != null ? index : highest(reading, reach);
            Reach.Base base = reach.baseOf(wanted)
                    .orElseThrow(() -> new OfflineException(
                            AgentExitCode.NOT_FOUND,
                            "the state at index " + wanted + " cannot be rebuilt from " + reading.path(),
                            "--at-index with one of: " + reach.text()));
            try (RebuiltState state = RebuiltState.of(disk, reading, base, wanted, workDirectory)) {
                KeySample sample = new KeySample(state.reader(), sampleSize, seed);
                state.verifiedTotals(reading, sample);
                StateHeader header = state.header();
                return new StateFigures(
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

        private static long highest(DirectoryReading reading, Reach reach) throws OfflineException {
            return reach.highest()
                    .orElseThrow(() -> RebuiltState.damaged(
                            reading,
                            "no state can be rebuilt from " + reading.path()
                                    + ": no snapshot can be used, and the log does not begin with entry 1"));
        }

        Lines lines() {
            Lines lines = new Lines()
                    .field("state hash", stateHash)
                    .field("index", index + " (term " + term + ", epoch " + epoch + ")")
                    .field("keys", keyCount + " (" + dataBytes + " bytes)")
                    .field("revision", revision)
                    .field("stamp", Lines.time(stampMillis))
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
                                        new ShownBytes(one.key(), one.encoding()).text(),
                                        Long.toString(one.revision())))
                                .toList());
            }
            return lines;
        }
    }

    /**
     * A reader that picks keys while somebody else reads all of them, so that a sample over the whole key space costs
     * no scan of its own. Every key gets a rank from the seed and its own bytes, and the lowest ranks are the sample
     * (bottom-k): each key has the same chance, and the choice does not depend on the order in which, or by how many
     * threads, they are read.
     */
    static final class KeySample implements KeySpaceReader {
        private final KeySpaceReader reader;
        private final int size;
        private final long seed;
        private final PriorityQueue<Picked> picked = new PriorityQueue<>(Comparator.reverseOrder());
        /**
         * Keys with a higher rank are certainly not in the sample. Nearly all keys are, so this is checked without the
         * lock.
         */
        private volatile long highestRank = Long.MAX_VALUE;

        /** @param seed of the choice: the same state and seed give the same keys */
        KeySample(KeySpaceReader reader, int size, long seed) {
            Check.argument(size >= 0, "a sample of %s keys", size);
            this.reader = reader;
            this.size = size;
            this.seed = mixed(seed);
        }

        private record Picked(long rank, Bytes key, long revision) implements Comparable<Picked> {
            @Override
            public int compareTo(Picked other) {
                int byRank = Long.compare(rank, other.rank);
                return byRank != 0 ? byRank : key.compareTo(other.key);
            }
        }

        /** @param key as text; as base64 where it is not UTF-8 */
        record SampledKey(String key, String encoding, long revision) {}

        /** Of the data space, in the order of the keys; all of them when there are no more than were asked for. */
        synchronized List<SampledKey> keys() {
            return picked.stream()
                    .sorted(Comparator.comparing(Picked::key))
                    .map(one -> {
                        ShownBytes shown = ShownBytes.of(one.key());
                        return new SampledKey(shown.data(), shown.encoding(), one.revision());
                    })
                    .toList();
        }

        private void look(Bytes key, StoredValue value) {
            long rank = rank(key);
            if (rank <= highestRank) {
                pick(new Picked(rank, key, value.revision()));
            }
        }

        private synchronized void pick(Picked one) {
            picked.add(one);
            if (picked.size() > size) {
                picked.poll();
                highestRank = picked.isEmpty() ? Long.MIN_VALUE : picked.peek().rank();
            }
        }

        /** FNV-1a over the key, begun with the seed. */
        private long rank(Bytes key) {
            long hash = seed;
            for (byte one : key.unsafeArray()) {
                hash = (hash ^ one & 0xff) * 0x100000001b3L;
            }
            return mixed(hash);
        }

        /** The finalizer of SplitMix64: every bit of the input moves every bit of the result. */
        private static long mixed(long bits) {
            long first = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
            long second = (first ^ first >>> 27) * 0x94d049bb133111ebL;
            return second ^ second >>> 31;
        }

        @Override
        public void scan(Space space, KeyRange range, boolean reverse, Visitor visitor) {
            boolean sampled = space == Space.DATA && size > 0;
            reader.scan(space, range, reverse, (key, value) -> {
                if (sampled) {
                    look(key, value);
                }
                return visitor.visit(key, value);
            });
        }

        @Override
        public List<KeyRange> parts(int count) {
            return reader.parts(count);
        }

        @Override
        public StoredValue get(Space space, Bytes key) {
            return reader.get(space, key);
        }

        @Override
        public StateHeader header() {
            return reader.header();
        }

        @Override
        public Bytes local(String name) {
            return reader.local(name);
        }
    }
}
