package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code replace} on real agents. The bootstrap node is the hardest case, because it must rejoin instead of
 * bootstrapping a new cluster.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class ReplaceIT {
    /** The journal records until the node has left the cluster: the initial record, and two for each of two steps. */
    private static final int RECORDS_MAX = 6;

    @TempDir
    private Path home;

    private KillableCtl program;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    @Tag("smoke")
    void shouldReplaceBootstrapNodeAfterDiskLoss() throws Exception {
        Random random = new Random(Campaign.of("founder replaced", 1, 1).firstSeed());
        program = new KillableCtl(home, random);
        program.succeed("playground", "start");
        program.succeed("kv", "put", "before", "1", "--context", "playground");
        program.succeed("playground", "kill", "node1");
        new LocalDisk().deleteTree(home.resolve(".local/state/raftkvctl/playgrounds/playground/node1/data"));
        // Simulate that the node's original join addresses no longer exist.
        Path config = home.resolve(".local/state/raftkvctl/playgrounds/playground/node1/config.yaml");
        Files.writeString(
                config,
                ConfigEdit.apply(
                        "config.yaml",
                        Files.readString(config),
                        List.of(new ConfigEdit("raft.join_addr", "127.0.0.1:1"))));

        Process process = program.start("replace", "node1", "--yes", "--context", "playground");
        String id = program.awaitOperation(process);
        program.killAfterRecords(process, id, 1 + random.nextInt(RECORDS_MAX));
        program.succeed("op", "resume", id, "--yes");

        program.succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(program.succeed("kv", "get", "before", "--context", "playground")
                        .out())
                .startsWith("1");
        assertThat(program.ctl("replace", "node9", "--yes", "--context", "playground")
                        .code())
                .isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldAddLostNodeBackAsAdvised() throws Exception {
        program = new KillableCtl(home, new Random(0));
        program.succeed("playground", "start", "--nodes", "2");
        program.succeed("context", "use", "playground");
        String clusterId = Json.mapper()
                .readTree(program.succeed("status", "-o", "json").out())
                .findPath("cluster_id")
                .asText();
        program.succeed("playground", "kill", "node1");
        Path data = home.resolve(".local/state/raftkvctl/playgrounds/playground/node1/data");
        Path detached = Files.move(data, home.resolve("detached"));
        program.succeed("recover", "quorum", "--lost", "node1", "--accept-data-loss", clusterId, "--yes");
        Files.move(detached, data);

        assertThat(program.ctl("playground", "start", "node1").err()).contains("raftkvctl replace node1");
        assertThat(program.ctl("doctor").out()).contains("FORMER_MEMBER node1", "raftkvctl replace node1");

        program.succeed("replace", "node1", "--yes");
        program.succeed("wait", "--for=healthy");
    }
}
