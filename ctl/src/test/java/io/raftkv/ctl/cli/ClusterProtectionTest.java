package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A write to a protected context's cluster requires {@code --confirm} with the context's name. These tests reach that
 * cluster through other contexts, variables and addresses. A context learns its cluster's ID on first use, which is the
 * purpose of the {@code kv list} calls.
 */
final class ClusterProtectionTest {

    private static final String STAGING_ID = "5a000000-0000-4000-8000-000000000002";

    @TempDir
    private Path home;

    private FakeCluster prod;
    private FakeCluster staging;

    @BeforeEach
    void start() throws IOException {
        prod = FakeCluster.of(1);
        staging = FakeCluster.of(1);
        staging.node(1).clusterId(STAGING_ID);
        ctl().run("context", "add", "prod", "--endpoints", prod.endpoints(), "--protect");
        ctl().run("context", "add", "staging", "--endpoints", staging.endpoints());
    }

    @AfterEach
    void stop() {
        prod.close();
        staging.close();
    }

    private CtlRun.Setup ctl() {
        return CtlRun.with(home);
    }

    private String prodAlias() {
        return prod.endpoints().replace("127.0.0.1", "localhost");
    }

    @Test
    void shouldKeepAProtectedContextsIdWhenAnotherClusterResponds() {
        ctl().run("kv", "list", "--context", "prod");
        prod.node(1).clusterId(STAGING_ID);

        for (int run = 0; run < 2; run++) {
            assertThat(ctl().run("kv", "list", "--context", "prod").err())
                    .contains("raftkvctl context set prod --cluster-id " + STAGING_ID);
        }
    }

    @Test
    void shouldKeepTheProtectionOfAnAddressInAVariable() {
        CtlRun.Setup shell = ctl().endpoints(prod.endpoints()).environment("RAFTKVCTL_CONTEXT", "staging");

        CtlRun refused = shell.run("kv", "put", "k", "v", "--yes");

        assertThat(refused.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(refused.err()).contains("the protected context prod", "--confirm prod");
        assertThat(shell.run("kv", "put", "k", "v", "--dry-run").out())
                .contains("RAFTKVCTL_ENDPOINTS replaces the endpoints of context staging with " + prod.endpoints());
        assertThat(shell.run("kv", "put", "k", "v", "--confirm", "staging").code())
                .isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(shell.run("kv", "put", "k", "v", "--confirm", "prod").code()).isEqualTo(ExitCode.OK);
        assertThat(ctl().endpoints(prod.endpoints()).run("kv", "put", "k", "v").code())
                .isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    }

    @Test
    void shouldRecognizeTheClusterUnderAnotherAddressWithoutChangingTheContextFile() throws IOException {
        ctl().run("context", "add", "alias", "--endpoints", prodAlias());
        Path file = home.resolve("config/raftkvctl/config.yaml");
        String before = Files.readString(file);
        ctl().run("kv", "list", "--context", "prod");

        assertThat(ctl().run("kv", "put", "k", "v", "--context", "alias").err()).contains("--confirm prod");
        assertThat(ctl().run("kv", "put", "k", "v", "--context", "staging").code())
                .isEqualTo(ExitCode.OK);
        assertThat(file).hasContent(before);
    }

    @Test
    void shouldOnlyWarnIfTheEndpointsOptionIsUsedWithoutAContext() {
        CtlRun run = ctl().run("kv", "put", "k", "v", "--endpoints", prod.endpoints());

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).contains("the protected context prod");
    }
}
