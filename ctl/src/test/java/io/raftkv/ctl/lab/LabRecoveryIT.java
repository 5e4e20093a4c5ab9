package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three hosts are destroyed: the last one goes on, over real services and real OpenSSH. */
@Tag("release-lab-recovery")
final class LabRecoveryIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Pattern CONSENT = Pattern.compile("--accept-data-loss=[0-9a-f-]+");
    private static final int WRITES = 200;

    private static Lab lab;

    @TempDir
    private Path directory;

    @BeforeAll
    static void upLab() throws Exception {
        lab = Lab.up();
    }

    @AfterAll
    static void downLab() throws Exception {
        lab.close();
    }

    @Test
    void shouldRecoverFromLastNodeThenFenceAndReplaceOthers() throws Exception {
        LabOperator operator = LabOperator.of(lab, directory);
        lab.require(
                "exec",
                "lan",
                "for i in $(seq " + WRITES
                        + "); do curl -sSf -o /dev/null -X PUT http://node1:8080/keys/acknowledged-$i"
                        + " -d $i || exit 1; done");
        operator.succeed("wait", "--for=caught-up", "--max-lag", "0", "--timeout", LabOperator.TIMEOUT);
        lab.require("crash", "node1");
        lab.require("crash", "node2");
        Await.that(
                "nobody leads",
                SOON,
                () -> operator.ctl("recover", "quorum", "--dry-run").status() == ExitCode.OK.value());
        String plan = operator.succeed("recover", "quorum", "--dry-run");
        assertThat(plan).contains("from node3, without node1, node2", "node1 is treated as lost");
        Matcher consent = CONSENT.matcher(plan);
        assertThat(consent.find()).as(plan).isTrue();

        operator.succeed("recover", "quorum", "--lost", "node1,node2", consent.group(), "--yes");

        operator.awaitHealthy();
        assertThat(operator.keys()).hasSize(WRITES);
        operator.succeed("kv", "put", "since", "1");
        assertThat(lab.require("exec", "node3", "find /var/lib/raftkv ! -user raftkv"))
                .as("files that the agent could not replace")
                .isBlank();
        for (String lost : List.of("node1", "node2")) {
            lab.require("boot", lost);
            assertRefusedUntilItJoinsAsNew(lost);
        }
        operator.nameTheCluster();
        operator.awaitHealthy();
        assertThat(operator.succeed("cluster", "nodes")).contains(LabOperator.NODES);
        assertThat(operator.keys()).hasSize(WRITES + 1);
    }

    private static void assertRefusedUntilItJoinsAsNew(String node) throws Exception {
        String read = "http://" + node + ":8080/keys/acknowledged-1";
        Await.that(
                "the old " + node + " is fenced",
                SOON,
                () -> lab.require("exec", "lan", "curl", "-s", read).contains("SUPERSEDED"));
        lab.require(
                "exec",
                node,
                "systemctl stop raftkv; mv /var/lib/raftkv /var/lib/raftkv.backup.fenced; systemctl start raftkv");
        Await.that(
                "the new " + node + " answers",
                SOON,
                () -> lab.run("exec", "lan", "curl", "-sf", read).status() == 0);
    }
}
