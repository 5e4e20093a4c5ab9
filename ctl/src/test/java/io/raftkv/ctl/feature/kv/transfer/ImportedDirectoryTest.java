package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImportedDirectoryTest {
    @Test
    void shouldSuggestDirOptionForDirectory(@TempDir Path tree) throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun run = CtlRun.with(tree).endpoints(cluster.endpoints()).run("kv", "import", tree.toString());

            assertThat(run.code()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains(tree + " is a directory", "--dir " + tree);
        }
    }
}
