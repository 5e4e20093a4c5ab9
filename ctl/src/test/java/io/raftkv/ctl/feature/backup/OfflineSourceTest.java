package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code backup create --offline} with a script that responds as a 1.6.0 agent does for a log of 101 entries. */
final class OfflineSourceTest {
    @TempDir
    private Path home;

    @Test
    void shouldRequestTheWholeLogFromAnOlderAgent() throws IOException {
        CtlRun plan = planBackup(101);

        assertThat(plan.code()).as(plan.err()).isEqualTo(ExitCode.OK);
        assertThat(plan.out()).contains("up to index 101");
    }

    @Test
    void shouldFailIfAnOlderAgentCannotReachTheEndOfItsLog() throws IOException {
        CtlRun plan = planBackup(40);

        assertThat(plan.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(plan.err()).contains("no intact snapshot that its log continues");
    }

    private CtlRun planBackup(long reachableIndex) throws IOException {
        Path agent = Files.writeString(home.resolve("agent"), """
                #!/bin/sh
                case "$*" in
                *'offline inspect '*) echo '{"wal":{"last_index":101}}' ;;
                *--whole-log*) echo '{"last_index":%d,"left_out":0,"size_bytes":1}' ;;
                *) echo '{"last_index":1,"left_out":100,"size_bytes":1}' ;;
                esac
                """.formatted(reachableIndex));
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwx------"));
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", agent.toString())
                .run(
                        "backup",
                        "create",
                        home.resolve("b.tar.gz").toString(),
                        "--offline",
                        home.toString(),
                        "--dry-run");
    }
}
