package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static io.raftkv.ctl.testing.TwoAdministrators.takeover;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.TwoAdministrators;
import io.raftkv.ctl.testing.TwoAdministrators.Loss;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A backup, three hosts and two administrators, for tests in which one administrator continues the other's operation. */
public abstract class InterruptedRecoveryFixture {
    // The steps of a restore to two nodes. Steps 6 and 7 start node2 and wait for its vote.
    protected static final int UNPACK_BACKUP = 1;
    protected static final int STOP_NODES = 2;
    protected static final int SET_NODE2_ASIDE = 3;
    protected static final int INSTALL_ON_NODE1 = 4;
    protected static final int START_NODE1 = 5;

    /**
     * Implements the offline commands that the operations use. The last argument is the data directory, and
     * {@code foundings} has one element for each epoch that was bootstrapped in it.
     */
    protected static final String AGENT = """
            #!/bin/sh
            for data; do :; done
            case "$*" in
                *" inspect "*) sed 's/^{"identity"://; s/}$//' "$data/raft/identity" ;;
                *" recover "*) echo '{"identity":{"epoch":2,"foundings":[{},{}]}}' | tee "$data/raft/identity" ;;
                *" tokens "*) exit 2 ;;
                *) read -r line; echo '{"state_hash":"%s","key_count":%d}' ;;
            esac
            """;

    @TempDir
    protected Path directory;

    protected final Map<String, DirectoryService> services = new HashMap<>();
    protected final List<RestoreDestination> destinations = new ArrayList<>();
    protected Path archive;
    protected RestorePointSummary point;

    @BeforeEach
    protected void createBackup() throws IOException {
        Path source = directory.resolve("source");
        DataDirectoryFixture.create(source, 5, 10);
        archive = directory.resolve("backup.tar.gz");
        try (OutputStream out = Files.newOutputStream(archive)) {
            PreparedBackup.of(new LocalDisk(), DataDirectoryFixture.source(source, 5, 10), Instant.now())
                    .writeTo(out, BackupProgressListener.NONE);
        }
        point = RestorePointSummary.of(new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(List.of(archive), RestoreTarget.LATEST, BackupProgressListener.NONE));
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("agent"), AGENT.formatted(point.stateHash(), point.keyCount())),
                PosixFilePermissions.fromString("rwx------"));
    }

    protected TwoAdministrators teamWithRunningNodes(Function<Invocation, OperationKind<?>> kind) throws IOException {
        return team(kind, true);
    }

    protected TwoAdministrators teamWithEmptyHosts(Function<Invocation, OperationKind<?>> kind) throws IOException {
        return team(kind, false);
    }

    protected TwoAdministrators team(Function<Invocation, OperationKind<?>> kind, boolean oldData) throws IOException {
        TwoAdministrators team = new TwoAdministrators(directory, kind);
        team.environment.put("RAFTKV_AGENT", directory.resolve("agent").toString());
        team.manageServices(node -> services.get(node.id()));
        destinations.clear();
        for (NodeEntry node : team.inventory()) {
            Path data = node.dataDirectory();
            services.put(node.id(), new DirectoryService(data));
            if (oldData) {
                services.get(node.id()).runWithOldData();
            }
            int epoch = oldData ? 1 : 0;
            destinations.add(new RestoreDestination(
                    node.id(),
                    data.toString(),
                    oldData ? data + ".backup.20270101-030000" : null,
                    oldData,
                    new HostState(epoch, null, epoch, null)));
        }
        return team;
    }

    protected void excludeNode3() {
        destinations.remove(2);
    }

    protected RestoreParameters restore(String context) {
        return new RestoreParameters(
                archive.toString(), List.of(), null, point, null, context, destinations, 0, null, null, null, false);
    }

    /**
     * Runs the scenario once for each step. Losses before a step takes effect are not tested, because each run executes
     * hundreds of shell commands.
     */
    protected static void forLossAfterEachStep(int steps, ThrowingConsumer<Loss> scenario) {
        assertThat(IntStream.rangeClosed(1, steps).mapToObj(RestoreAdoptionTest::lossAfter))
                .allSatisfy(scenario);
    }

    /** The first workstation is lost after the step has taken effect, but before it is recorded as done. */
    protected static Loss lossAfter(int step) {
        return new Loss(step, true);
    }

    protected static Loss lossBefore(int step) {
        return new Loss(step, false);
    }

    /** Runs {@code op resume} on a workstation that already has a journal of the operation. */
    protected static void resumeFromJournal(TwoAdministrators team, String workstation) {
        team.as(workstation, invocation -> {
            OperationRunner runner = new OperationRunner(invocation);
            try (LockedOperation open = runner.store().open(ID, message -> {})) {
                takeover(invocation).reclaim(open, true);
                runner.resume(new RestoreOperation(invocation), open);
            }
        });
    }

    /** Leaves only the hosts' records, because a real restore makes the cluster's records unavailable. */
    protected static void interruptAndClearClusterRecords(TwoAdministrators team, Object parameters, Loss loss) {
        team.interrupt(parameters, loss);
        team.agents.records().all().clear();
    }

    protected void assertInNewEpoch() {
        assertThat(services.values())
                .noneMatch(service ->
                        service.status().isDown() || service.startGuard().isPresent());
        destinations.forEach(destination -> assertThat(Path.of(destination.data(), "raft/identity"))
                .content()
                .contains("\"epoch\":2"));
    }
}
