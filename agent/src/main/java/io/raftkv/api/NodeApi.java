package io.raftkv.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What one node answers about itself: its health, figures, version, configuration, snapshots and drains. */
public final class NodeApi {
    private NodeApi() {}

    /**
     * {@code GET /health} and {@code GET /ready}.
     *
     * @param status {@code healthy} or {@code degraded}; for {@code /ready} {@code ready} or {@code not ready};
     *     {@code joining} or {@code founding} while the node waits for others before it can start
     * @param reasons in words, empty when healthy
     * @param problems the same for programs; {@code null} from agents of versions 1.0 and 1.1
     * @param votes whether this node takes part in the votes of its cluster, which a degraded one may well do; {@code
     *     null} where it is not told: by {@code /ready}, by a check that hangs, and by agents of version 1.0.0
     */
    public record HealthResponse(
            String status, String nodeId, List<String> reasons, Boolean votes, List<Problem> problems) {
        public static HealthResponse of(String status, String nodeId, List<Problem> problems, Boolean votes) {
            return new HealthResponse(
                    status, nodeId, problems.stream().map(Problem::text).toList(), votes, problems);
        }
    }

    /** {@code GET /stats}: every number is present in every mode, and 0 if it does not apply. */
    public record StatsResponse(
            NodeStats node,
            StoreStats store,
            CacheStats cache,
            WalStats wal,
            RaftStats raft,
            SnapshotStats snapshot,
            DiskStats disk) {

        /**
         * @param bootId the life of this process, as a decimal number that grows with each start on one data directory
         * @param draining whether the node is being drained or is drained
         */
        public record NodeStats(
                String id,
                String version,
                String clusterId,
                long epoch,
                long uptimeSeconds,
                String bootId,
                boolean draining) {}

        public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash) {}

        /** @param hitRate 0 to 1; 0 before the first read */
        public record CacheStats(
                boolean enabled,
                long entries,
                long maxEntries,
                long bytes,
                long hits,
                long misses,
                double hitRate,
                long evictions) {}

        public record WalStats(
                long sizeBytes,
                int segments,
                long firstIndex,
                long lastIndex,
                long fsyncs,
                long appendedEntries,
                long appendedBytes) {}

        /**
         * @param tolerates voters that may still fail: on the leader of those that answer it, elsewhere of all in the
         *     configuration
         */
        public record RaftStats(
                String state,
                String leader,
                long term,
                long commitIndex,
                long appliedIndex,
                long lastIndex,
                long logEntries,
                int voters,
                int nonvoters,
                int tolerates) {}

        public record SnapshotStats(int count, long lastIndex, long lastSizeBytes, long lastTimestampMillis) {}

        public record DiskStats(long freeBytes, long totalBytes, long reserveBytes) {}
    }

    /**
     * {@code GET /version}.
     *
     * @param formats the version that it writes of each format: {@code wal}, {@code snapshot}, {@code command} and
     *     {@code backup} on disk, {@code protocol} between members
     * @param oldest the lowest version of each that it still reads; {@code null} from version 1.0.0
     */
    public record VersionResponse(
            String version,
            String revision,
            String engine,
            String java,
            String nodeId,
            String clusterId,
            long epoch,
            Map<String, Integer> formats,
            Map<String, Integer> oldest) {
        /** The same, of a node that writes these versions too, or instead. */
        public VersionResponse writing(Map<String, Integer> later) {
            Map<String, Integer> more = new TreeMap<>(formats);
            more.putAll(later);
            return new VersionResponse(version, revision, engine, java, nodeId, clusterId, epoch, more, oldest);
        }
    }

    /**
     * {@code raftkv-agent --formats}: what a program says of itself before it runs.
     *
     * @param formats as in {@link VersionResponse}: what it writes
     * @param oldest the lowest version of each that it still reads
     * @param onRequest later versions that it reads, and writes only once a client has used what needs them
     */
    public record ProgramFormats(
            String version,
            String revision,
            Map<String, Integer> formats,
            Map<String, Integer> oldest,
            Map<String, Integer> onRequest) {
        /** Version 1.1 has nothing on request. */
        public ProgramFormats {
            onRequest = onRequest == null ? Map.of() : onRequest;
        }

        public boolean reads(String format, int written) {
            Integer newest = onRequest.getOrDefault(format, formats.get(format));
            return newest != null && written <= newest && written >= oldest.getOrDefault(format, Integer.MAX_VALUE);
        }
    }

    /**
     * {@code GET /admin/config}: the settings that this node is using.
     *
     * @param file that the agent was started with, {@code null} for none
     * @param doubts what is probably not meant as it is taken: a new node would not start with it
     */
    public record ConfigResponse(String nodeId, String file, List<Setting> settings, List<String> doubts) {
        /** Versions 1.0 and 1.1 have no doubts. */
        public ConfigResponse {
            doubts = doubts == null ? List.of() : List.copyOf(doubts);
        }

        /** The value of a key, if it has one. */
        public Optional<String> value(String key) {
            return settings.stream()
                    .filter(setting -> setting.key().equals(key))
                    .findFirst()
                    .map(Setting::value);
        }

        /**
         * @param value {@code null} for none; for a secret, a mark that only tells two secrets apart
         * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
         * @param origin file and line, or the variable
         * @param perNode whether nodes normally differ in it
         */
        public record Setting(String key, String value, String source, String origin, boolean perNode) {}
    }

    /**
     * {@code POST /admin/drain} and {@code POST /admin/undrain}.
     *
     * @param status {@code drained} when no requests are left, {@code draining} if the time was over before that,
     *     {@code serving} after an undrain
     * @param leader node id of the leader, empty if there is none; the drained node itself if no other voter can lead
     * @param inFlight data requests still in progress on this node
     */
    public record DrainResponse(String nodeId, String status, String leader, int inFlight, long durationMs) {
        public static final String DRAINED = "drained";
        public static final String DRAINING = "draining";
        public static final String SERVING = "serving";
    }

    /**
     * {@code POST /admin/snapshot}, answered when the snapshot is durable.
     *
     * @param snapshot absolute path on the node
     * @param sha256 of the manifest, which names the SHA-256 of every file
     * @param warning what the snapshot may lack, {@code null} if it has everything that was acknowledged before the
     *     request; agents of version 1.0.0 never warn
     */
    public record SnapshotResponse(
            String snapshot,
            String message,
            long index,
            long term,
            long sizeBytes,
            String sha256,
            long durationMs,
            String warning) {
        public SnapshotResponse(
                String snapshot,
                String message,
                long index,
                long term,
                long sizeBytes,
                String sha256,
                long durationMs) {
            this(snapshot, message, index, term, sizeBytes, sha256, durationMs, null);
        }
    }

    /** {@code GET /admin/wal}: the segments on this node's disk. */
    public record WalResponse(long firstIndex, long lastIndex, long sizeBytes, List<Segment> segments) {

        public record Segment(String file, long firstIndex, long lastIndex, long sizeBytes) {}
    }

    /** {@code GET /admin/hash}: the state hash at one applied index. */
    public record HashResponse(String nodeId, long index, long term, long revision, long keyCount, String stateHash) {}
}
