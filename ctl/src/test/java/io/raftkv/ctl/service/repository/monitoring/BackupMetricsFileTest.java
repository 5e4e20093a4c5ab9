package io.raftkv.ctl.service.repository.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the file of backup metrics for Prometheus's textfile collector. {@code recordFailure} takes an exit code, and
 * {@code recordBackup} a duration in milliseconds. Each archive has 4 bytes, and {@code CREATED} is the Unix time
 * 1767225600.
 */
final class BackupMetricsFileTest {
    private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");
    private static final String LABELS = "{cluster=\"prod\",repo=\"main\",kind=\"%s\"} ";

    private static final RepositoryIdentity MAIN =
            new RepositoryIdentity("main", new RepositoryAddress("/mnt/old"), true);

    @TempDir
    private Path directory;

    private BackupMetricsFile metrics(RepositoryIdentity owner) throws IOException {
        return BackupMetricsFile.ofBackups(new LocalDisk(), directory, "prod", owner);
    }

    private List<String> samples() throws IOException {
        return samples("full");
    }

    private List<String> samples(String kind) throws IOException {
        return Files.readAllLines(directory.resolve("raftkv_backup_prod_main.prom")).stream()
                .filter(line -> line.contains(LABELS.formatted(kind)))
                .map(line -> line.replace("raftkv_backup_", "").replace(LABELS.formatted(kind), " "))
                .toList();
    }

    @Test
    void shouldUpdateSuccessTimestampsOnlyOnSuccess() throws IOException {
        BackupMetricsFile file = metrics(MAIN);

        file.recordFailure(BackupMetricKind.FULL, 9);
        assertThat(samples()).containsExactly("last_exit_code 9", "failures_total 1");

        file.recordBackup(BackupMetricKind.FULL, List.of(CatalogEntryFixtures.verified(CREATED, null)), 2500);
        List<String> timestamps = List.of(
                "last_success_timestamp_seconds 1767225600.000", "last_verified_timestamp_seconds 1767225600.000");
        assertThat(samples())
                .containsAll(timestamps)
                .contains("size_bytes 4", "duration_seconds 2.500", "last_exit_code 0", "failures_total 1")
                .noneMatch(line -> line.contains("drill"));

        file.recordFailure(BackupMetricKind.FULL, 11);
        assertThat(samples()).containsAll(timestamps).contains("last_exit_code 11", "failures_total 2");
    }

    /** If a scheduled copy never succeeds, only an alert reveals the problem before the copy is needed. */
    @Test
    void shouldExposeAlertableMetricWhenNoCopyEverSucceeded() throws IOException {
        BackupMetricsFile file = metrics(MAIN);

        file.recordFailure(BackupMetricKind.COPY, 14);

        assertThat(samples()).containsExactly("last_verified_timestamp_seconds 0");
        assertThat(samples("copy")).containsExactly("last_exit_code 14", "failures_total 1");
        file.recordBackup(BackupMetricKind.COPY, List.of(CatalogEntryFixtures.verified(CREATED, null)), 2500);
        file.recordFailure(BackupMetricKind.COPY, 14);
        assertThat(samples()).contains("last_verified_timestamp_seconds 1767225600.000");
    }

    /** The metrics for the last full backup must not be updated by an incremental backup. */
    @Test
    void shouldDistinguishIncrementalFromFullBackups() throws IOException {
        BackupMetricsFile file = metrics(MAIN);
        CatalogEntry full = CatalogEntryFixtures.verified(CREATED, null);
        CatalogEntry incremental = CatalogEntryFixtures.verified(CREATED.plusSeconds(60), full.id())
                .withDrill(BackupCheckResult.good(CREATED.toEpochMilli(), VerificationLevel.RESTORED));

        file.recordBackup(BackupMetricKind.INCREMENTAL, List.of(full, incremental), 2500);
        file.recordFailure(BackupMetricKind.INCREMENTAL, 9);

        assertThat(samples("full"))
                .containsExactly(
                        "last_success_timestamp_seconds 1767225600.000",
                        "last_verified_timestamp_seconds 1767225600.000",
                        "size_bytes 4");
        assertThat(samples("incremental"))
                .containsExactly(
                        "last_success_timestamp_seconds 1767225660.000",
                        "last_verified_timestamp_seconds 1767225660.000",
                        "last_drill_timestamp_seconds 1767225600.000",
                        "size_bytes 4",
                        "duration_seconds 2.500",
                        "last_exit_code 9",
                        "failures_total 1");
        assertThat(Files.readAllLines(directory.resolve("raftkv_backup_prod_main.prom")))
                .as("the format allows only one TYPE line per metric")
                .filteredOn(line -> line.startsWith("# TYPE"))
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldBeReadableByTheCollectorAndLeaveNothingElse() throws IOException {
        metrics(MAIN).recordFailure(BackupMetricKind.FULL, 1);

        assertThat(directory.toFile().list()).containsExactly("raftkv_backup_prod_main.prom");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(directory.resolve("raftkv_backup_prod_main.prom"))))
                .isEqualTo("rw-r--r--");
    }

    /** Otherwise a successful backup in one repository would suppress the alert for the other. */
    @Test
    void shouldDistinguishRepositoriesWithSameDirectoryName() throws IOException {
        RepositoryIdentity first = new RepositoryIdentity("backups", new RepositoryAddress("/mnt/a/backups"), false);
        RepositoryIdentity second = new RepositoryIdentity("backups", new RepositoryAddress("/mnt/b/backups"), false);
        metrics(first).recordFailure(BackupMetricKind.FULL, 9);

        metrics(second)
                .recordBackup(BackupMetricKind.FULL, List.of(CatalogEntryFixtures.verified(CREATED, null)), 2500);
        BackupMetricsFile.ofDrills(new LocalDisk(), directory, "prod", second)
                .recordFailure(BackupMetricKind.DRILL, 11);
        metrics(first).recordFailure(BackupMetricKind.FULL, 9);

        Path plain = directory.resolve("raftkv_backup_prod_backups.prom");
        String other = "raftkv_backup_prod_" + second.uniqueName();
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder(plain.getFileName().toString(), other + ".prom", other + "_drill.prom");
        assertThat(plain).content().contains("failures_total{cluster=\"prod\",repo=\"backups\",kind=\"full\"} 2");
        assertThat(directory.resolve(other + ".prom")).content().contains("repo=\"" + second.uniqueName() + "\"");
    }

    /** The metrics must keep their labels. With a new label, the old series would become stale and alert forever. */
    @Test
    void shouldRecognizeNamedRepositoryAfterMove() throws IOException {
        metrics(MAIN).recordFailure(BackupMetricKind.FULL, 9);

        metrics(new RepositoryIdentity("main", new RepositoryAddress("/mnt/new"), true))
                .recordFailure(BackupMetricKind.FULL, 9);

        assertThat(samples()).contains("failures_total 2");
        assertThat(directory.toFile().list()).hasSize(1);
    }
}
