package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.JournalRetention;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.testing.NoOpStep;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a failed restore is rolled back automatically, and which data loss a rollback announces. */
final class RestoreOperationTest {
    private static final int INSTALL_STEP = 3;
    private static final int BOOTSTRAP_STEP = 4;

    @TempDir
    private Path directory;

    private LockedOperation open;
    private final RestoreOperation kind = new RestoreOperation(null);

    @BeforeEach
    void begin() throws IOException {
        RestoreParameters parameters = new RestoreParameters(
                "/backup/a.tar.gz",
                List.of(),
                null,
                new RestorePointSummary("7f3a", 1, 100, 1000, "00", 7, 0, List.of()),
                null,
                "prod",
                List.of(
                        new RestoreDestination("node1", "/data", "/data.backup.1", true),
                        new RestoreDestination("node2", "/data", null, true)),
                0,
                null,
                null,
                null,
                false);
        assertThat(parameters.bootstrapStep()).isEqualTo(BOOTSTRAP_STEP);
        List<Step> steps = Stream.of("unpack", "stop", "put in place", "start node1", "start node2")
                .<Step>map(NoOpStep::new)
                .toList();
        Procedure procedure = new Procedure(
                "restore",
                "Restore prod",
                "prod",
                Optional.empty(),
                Json.mapper().valueToTree(parameters),
                steps,
                List.of());
        open = new OperationStore(new LocalDisk(), directory, Clock.systemUTC(), JournalRetention.DEFAULT)
                .begin(procedure, "9f2c", "prod", new OperatorIdentity("eva", null, "ops1", null), "test");
    }

    @Test
    void shouldRollBackAutomaticallyOnlyBeforeWritesArePossible() throws IOException {
        Operation fresh = open.operation();
        assertThat(kind.rollsBackOnFailure(fresh, INSTALL_STEP, true)).isTrue();
        assertThat(kind.rollsBackOnFailure(fresh, BOOTSTRAP_STEP, true)).isTrue();
        assertThat(kind.rollsBackOnFailure(fresh, BOOTSTRAP_STEP + 1, true)).isFalse();
        assertThat(kind.rollbackLosses(fresh)).isEmpty();
        assertThat(kind.hasStoppedNodes(fresh)).isFalse();

        open.append(new JournalRecord.Intended(RestoreParameters.STOP_STEP, 1_600_000_000_000L));

        assertThat(kind.hasStoppedNodes(open.operation())).isTrue();
        assertThat(kind.rollsBackOnFailure(open.operation(), INSTALL_STEP, true))
                .isTrue();

        open.append(new JournalRecord.Intended(INSTALL_STEP, 1_700_000_000_000L));

        // The restored data may be in place, so node1 may have booted and accepted writes in the meantime.
        Operation interrupted = open.operation();
        assertThat(kind.rollsBackOnFailure(interrupted, INSTALL_STEP, true)).isFalse();
        assertThat(kind.rollsBackOnFailure(interrupted, BOOTSTRAP_STEP, true)).isFalse();
        assertThat(kind.rollbackLosses(interrupted))
                .singleElement()
                .asString()
                .contains("since 2023-11-14T22:13:20Z", "/data.aborted-9f2c on node1");
    }
}
