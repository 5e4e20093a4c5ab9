package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfirmationTest {
    private static final String CLUSTER = "7f3a0000-0000-4000-8000-00000000000b";

    @TempDir
    private Path home;

    private ExitCode put(String name, String confirmed) throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.with(home).run("context", "add", name, "--endpoints", cluster.endpoints(), "--protect", "--replace");
            return CtlRun.with(home)
                    .run("kv", "put", "k", "v", "--context", name, "--confirm", confirmed)
                    .code();
        }
    }

    /** The name to confirm can be a cluster ID, which other programs may print in uppercase. */
    @Test
    void shouldIgnoreCaseOnlyForClusterIds() throws Exception {
        assertThat(put(CLUSTER, CLUSTER.toUpperCase(Locale.ROOT))).isEqualTo(ExitCode.OK);
        assertThat(put("prod", "prod")).isEqualTo(ExitCode.OK);
        assertThat(put("prod", "PROD")).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    }
}
