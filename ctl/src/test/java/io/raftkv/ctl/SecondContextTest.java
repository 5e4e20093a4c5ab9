package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.UserAuditLog;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.NoOpStep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands that continue in a context other than the current one. */
final class SecondContextTest {
    @TempDir
    private Path home;

    private FakeCluster prod;
    private FakeCluster staging;

    @BeforeEach
    void start() throws IOException {
        prod = FakeCluster.of(1);
        staging = FakeCluster.of(1);
        staging.node(1).clusterId("5a000000-0000-4000-8000-000000000002");
        run("context", "add", "prod", "--endpoints", prod.endpoints(), "--protect");
        run("context", "add", "staging", "--endpoints", staging.endpoints());
        run("context", "use", "staging");
    }

    @AfterEach
    void stop() {
        prod.close();
        staging.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).run(arguments);
    }

    private CommandAuditEntry lastAuditEntry() throws IOException {
        return UserAuditLog.of(Map.of("HOME", home.toString()))
                .since(Instant.EPOCH)
                .get(0);
    }

    @Test
    void shouldConfirmAndAuditAnAbortInTheOperationsContext() throws IOException {
        Procedure procedure = new Procedure(
                "conversion",
                "Convert prod",
                "context prod",
                Optional.empty(),
                Json.mapper().createObjectNode(),
                List.of(new NoOpStep("convert")),
                List.of());
        OperationRunner.store(Map.of("HOME", home.toString()))
                .begin(procedure, "9f2c", "prod", new OperatorIdentity("eva", null, "ops1", null), "raftkvctl 1.9.0")
                .close();

        assertThat(run("op", "abort", "9f2c", "--as-it-stands", "--context", "staging")
                        .err())
                .contains("belongs to context 'prod'");
        assertThat(run("op", "abort", "9f2c", "--as-it-stands", "--yes").err()).contains("--confirm prod");
        CtlRun aborted = run("op", "abort", "9f2c", "--as-it-stands", "--confirm", "prod");

        assertThat(aborted.code()).as(aborted.err()).isEqualTo(ExitCode.OK);
        assertThat(lastAuditEntry().context()).isEqualTo("prod");
        assertThat(lastAuditEntry().operation()).isEqualTo("9f2c");
        assertThat(staging.node(1).requests()).isEmpty();
    }

    @Test
    void shouldReportAndAuditASyncInTheNamedContext() throws IOException {
        CtlRun synced = run("context", "sync", "prod", "--yes", "-o", "json");

        assertThat(synced.out()).as(synced.err()).contains("\"changed\"");
        assertThat(lastAuditEntry().context()).isEqualTo("prod");
        assertThat(staging.node(1).requests()).isEmpty();
    }

    @Test
    void shouldNotAdviseOnContainersForASingleLocalNodeWithoutInventory() throws IOException {
        staging.node(1).configure(SecurityMode.ANONYMOUS, "admin", "default", false);

        CtlRun refused = run("access", "rotate", "--yes");

        assertThat(refused.err()).contains("has no JWT secret").doesNotContain("containers");
        assertThat(lastAuditEntry().context()).isEqualTo("staging");
        assertThat(lastAuditEntry().cluster()).startsWith("5a000000");
    }
}
