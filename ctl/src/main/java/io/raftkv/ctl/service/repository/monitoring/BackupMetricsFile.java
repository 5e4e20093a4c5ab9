package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Writes a repository's backup metrics for the node_exporter textfile collector. Success timestamps come from the
 * catalog, which records only successes, so a failed run leaves them unchanged.
 */
public final class BackupMetricsFile {
    private static final String PREFIX = "raftkv_backup_";
    private static final String FAILURES = PREFIX + "failures_total";
    private static final String DRILL_SUFFIX = "_drill";
    private static final long MILLIS_PER_SECOND = 1000;

    private static final Map<String, String> HELP = new LinkedHashMap<>();

    static {
        HELP.put(PREFIX + "last_success_timestamp_seconds", "Unix time at which the newest backup was created.");
        HELP.put(PREFIX + "last_verified_timestamp_seconds", "Unix time of the last successful backup verification.");
        HELP.put(PREFIX + "last_drill_timestamp_seconds", "Unix time of the last successful test restore.");
        HELP.put(PREFIX + "size_bytes", "Size of the newest backup.");
        HELP.put(PREFIX + "duration_seconds", "Duration of the last successful run.");
        HELP.put(PREFIX + "last_exit_code", "Exit code of the last run; 0 means success.");
        HELP.put(FAILURES, "Number of runs that failed.");
    }

    private final Disk disk;
    private final Path file;
    private final String cluster;
    private final RepositoryIdentity owner;
    private final String repository;

    /** One line of the file. */
    private record Series(String name, BackupMetricKind kind) {}

    private BackupMetricsFile(
            Disk disk, Path directory, String cluster, RepositoryIdentity owner, String repository, String suffix) {
        this.disk = disk;
        this.file = file(directory, cluster, repository, suffix);
        this.cluster = cluster;
        this.owner = owner;
        this.repository = repository;
    }

    private static Path file(Path directory, String cluster, String repository, String suffix) {
        return directory.resolve(PREFIX + cluster + "_" + repository + suffix + ".prom");
    }

    /**
     * Returns the metrics file for backups.
     *
     * @param directory the directory that node_exporter reads
     * @param cluster the cluster's name in dashboards
     */
    public static BackupMetricsFile ofBackups(Disk disk, Path directory, String cluster, RepositoryIdentity owner)
            throws IOException {
        return new BackupMetricsFile(disk, directory, cluster, owner, label(disk, directory, cluster, owner), "");
    }

    /**
     * Returns the separate metrics file for drill runs. The time of the last successful drill stays in the file for
     * backups.
     */
    public static BackupMetricsFile ofDrills(Disk disk, Path directory, String cluster, RepositoryIdentity owner)
            throws IOException {
        return new BackupMetricsFile(
                disk, directory, cluster, owner, label(disk, directory, cluster, owner), DRILL_SUFFIX);
    }

    /**
     * Returns a unique {@code repo} label. With a shared label, one repository's backups would mask another's missing
     * backups.
     */
    private static String label(Disk disk, Path directory, String cluster, RepositoryIdentity owner)
            throws IOException {
        for (String suffix : List.of("", DRILL_SUFFIX)) {
            if (disk.exists(file(directory, cluster, owner.uniqueName(), suffix))) {
                return owner.uniqueName();
            }
        }
        for (String suffix : List.of("", DRILL_SUFFIX)) {
            Path plain = file(directory, cluster, owner.name(), suffix);
            Optional<RepositoryIdentity> other = disk.exists(plain)
                    ? RepositoryIdentity.parse(
                            new String(TextFileReader.bytes(plain), StandardCharsets.UTF_8), owner.name())
                    : Optional.empty();
            if (other.isPresent() && !other.get().isSameAs(owner)) {
                return owner.uniqueName();
            }
        }
        return owner.name();
    }

    /**
     * Deletes a repository's metrics files for all clusters.
     *
     * @return the deleted paths
     */
    public static List<String> remove(Disk disk, Path directory, RepositoryIdentity owner) throws IOException {
        List<String> removed = new ArrayList<>();
        for (Path file : disk.isDirectory(directory) ? disk.list(directory) : List.<Path>of()) {
            String name = file.getFileName().toString();
            Optional<RepositoryIdentity> other = name.startsWith(PREFIX) && name.endsWith(".prom")
                    ? RepositoryIdentity.parse(
                            new String(TextFileReader.bytes(file), StandardCharsets.UTF_8), owner.name())
                    : Optional.empty();
            if (other.isPresent() && other.get().isSameAs(owner)) {
                disk.delete(file);
                removed.add(file.toString());
            }
        }
        return removed;
    }

    /**
     * Records a successful backup run.
     *
     * @param requested the requested kind; the run may have fallen back from an incremental to a full backup
     */
    public void recordBackup(BackupMetricKind requested, List<CatalogEntry> oldestFirst, long durationMillis)
            throws IOException {
        Map<Series, String> values = withBackups(oldestFirst);
        recordSuccess(values, requested, durationMillis);
        write(values);
    }

    /**
     * Records a manual backup, keeping the result of the last scheduled run. Never creates the file, because nothing
     * would keep it up to date.
     */
    public void recordManualBackup(List<CatalogEntry> oldestFirst) throws IOException {
        if (disk.exists(file)) {
            write(withBackups(oldestFirst));
        }
    }

    private Map<Series, String> withBackups(List<CatalogEntry> oldestFirst) throws IOException {
        Map<Series, String> values = read();
        for (BackupMetricKind kind : List.of(BackupMetricKind.FULL, BackupMetricKind.INCREMENTAL)) {
            List<CatalogEntry> entries = oldestFirst.stream()
                    .filter(entry -> BackupMetricKind.of(entry) == kind)
                    .toList();
            if (entries.isEmpty()) {
                continue;
            }
            CatalogEntry newest = CatalogEntry.newest(entries).orElseThrow();
            putTimestamp(values, kind, "last_success_timestamp_seconds", OptionalLong.of(newest.createdMillis()));
            putTimestamp(
                    values,
                    kind,
                    "last_verified_timestamp_seconds",
                    entries.stream()
                            .filter(CatalogEntry::isVerified)
                            .mapToLong(entry -> entry.verification().atMillis())
                            .max());
            values.put(new Series(PREFIX + "size_bytes", kind), String.valueOf(newest.sizeBytes()));
        }
        putDrillTimestamps(values, oldestFirst);
        return values;
    }

    /** Updates only the drill timestamps, after a successful drill. */
    public void recordDrill(List<CatalogEntry> entries) throws IOException {
        Map<Series, String> values = read();
        putDrillTimestamps(values, entries);
        write(values);
    }

    /** Records a successful run that creates no backup. */
    public void recordSuccess(BackupMetricKind requested, long durationMillis) throws IOException {
        Map<Series, String> values = read();
        recordSuccess(values, requested, durationMillis);
        write(values);
    }

    private static void recordSuccess(Map<Series, String> values, BackupMetricKind requested, long durationMillis) {
        values.put(new Series(PREFIX + "duration_seconds", requested), seconds(durationMillis));
        values.put(new Series(PREFIX + "last_exit_code", requested), "0");
        values.putIfAbsent(new Series(FAILURES, requested), "0");
    }

    private static void putDrillTimestamps(Map<Series, String> values, List<CatalogEntry> entries) {
        for (BackupMetricKind kind : List.of(BackupMetricKind.FULL, BackupMetricKind.INCREMENTAL)) {
            OptionalLong last = entries.stream()
                    .filter(entry -> BackupMetricKind.of(entry) == kind
                            && entry.drill() != null
                            && entry.drill().good())
                    .mapToLong(entry -> entry.drill().atMillis())
                    .max();
            putTimestamp(values, kind, "last_drill_timestamp_seconds", last);
        }
    }

    public void recordFailure(BackupMetricKind requested, int exitCode) throws IOException {
        Map<Series, String> values = read();
        if (requested == BackupMetricKind.COPY) {
            // The stale backup alert needs a timestamp, and must also fire for a repository that never received a copy.
            values.putIfAbsent(new Series(PREFIX + "last_verified_timestamp_seconds", BackupMetricKind.FULL), "0");
        }
        values.put(new Series(PREFIX + "last_exit_code", requested), String.valueOf(exitCode));
        values.merge(new Series(FAILURES, requested), "1", (before, one) -> String.valueOf(Long.parseLong(before) + 1));
        write(values);
    }

    private static void putTimestamp(
            Map<Series, String> values, BackupMetricKind kind, String name, OptionalLong millis) {
        if (millis.isPresent()) {
            values.put(new Series(PREFIX + name, kind), seconds(millis.getAsLong()));
        }
    }

    private static String seconds(long millis) {
        return millis / MILLIS_PER_SECOND + "." + String.format(Locale.ROOT, "%03d", millis % MILLIS_PER_SECOND);
    }

    private String linePrefix(Series series) {
        return series.name() + "{cluster=\"" + cluster + "\",repo=\"" + repository + "\",kind=\""
                + series.kind().name().toLowerCase(Locale.ROOT) + "\"} ";
    }

    /** Returns all series in file order. */
    private static List<Series> allSeries() {
        return HELP.keySet().stream()
                .flatMap(name -> Stream.of(BackupMetricKind.values()).map(kind -> new Series(name, kind)))
                .toList();
    }

    /** Reads the current values, ignoring lines that this class did not write. */
    private Map<Series, String> read() throws IOException {
        Map<Series, String> values = new HashMap<>();
        if (!disk.exists(file)) {
            return values;
        }
        for (String line : Files.readAllLines(file)) {
            for (Series series : allSeries()) {
                String start = linePrefix(series);
                if (line.startsWith(start) && line.substring(start.length()).matches("\\d{1,15}(\\.\\d+)?")) {
                    values.put(series, line.substring(start.length()));
                }
            }
        }
        return values;
    }

    private void write(Map<Series, String> values) throws IOException {
        StringBuilder text = new StringBuilder(owner.commentLine());
        String last = "";
        for (Series series : allSeries()) {
            if (!values.containsKey(series)) {
                continue;
            }
            String name = series.name();
            if (!name.equals(last)) {
                text.append("# HELP ").append(name).append(' ').append(HELP.get(name));
                text.append("\n# TYPE ").append(name).append(name.equals(FAILURES) ? " counter\n" : " gauge\n");
                last = name;
            }
            text.append(linePrefix(series)).append(values.get(series)).append('\n');
        }
        Path temporary = file.resolveSibling("." + file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        try (DiskFile written = disk.create(temporary)) {
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
            written.write(ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)), 0);
            written.sync();
        }
        disk.rename(temporary, file);
        disk.syncDirectory(file.toAbsolutePath().getParent());
    }
}
