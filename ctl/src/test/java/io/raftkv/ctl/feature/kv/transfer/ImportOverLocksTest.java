package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code kv import} overwrites every key except those that a session holds. */
final class ImportOverLocksTest {
    private static final KeyTtl HELD = new KeyTtl.OfSession("7");

    @TempDir
    private Path home;

    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InterceptedCluster(home);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun importRows(String rows) {
        return cluster.setup().input("key,value\n" + rows).run("kv", "import", "--yes");
    }

    @Test
    void shouldLeaveAHeldKeyAloneAndFailIfItDiffers() {
        cluster.put("lock", "me", HELD);

        CtlRun run = importRows("a,1\nlock,other\n");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("a session holds the key (key lock)");
        assertThat(importRows("lock,other\n").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(importRows("lock,me\n").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).isEqualTo(Map.of("a", "1", "lock", "me"));
        assertThat(cluster.fake.life("lock")).isEqualTo(HELD);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500_000})
    void shouldLeaveAKeyAloneThatIsLockedJustBeforeTheWrite(int valueBytes) {
        cluster.beforeFirstWrite(() -> cluster.put("lock", "me", HELD));

        assertThat(importRows("a,1\nlock," + "x".repeat(valueBytes)).code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(cluster.values()).isEqualTo(Map.of("a", "1", "lock", "me"));
    }

    @Test
    void shouldOverwriteAKeyThatChangesJustBeforeTheWrite() {
        cluster.beforeFirstWrite(() -> cluster.put("a", "theirs"));

        assertThat(importRows("a,1\n").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).isEqualTo(Map.of("a", "1"));
    }

    @Test
    void shouldGiveUpOnlyOnAKeyThatKeepsChanging() {
        cluster.intercept(request -> {
            cluster.put("busy", "theirs");
            return InterceptedCluster.Fate.SERVED;
        });

        CtlRun run = importRows("a,1\nbusy,1\nz,1\n");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("keeps changing the key (key busy)");
        assertThat(cluster.values()).containsOnlyKeys("a", "busy", "z");
    }
}
