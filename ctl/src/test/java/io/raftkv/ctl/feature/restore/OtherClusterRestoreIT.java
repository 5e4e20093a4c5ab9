package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * All hosts of a cluster are lost, and their replacements bootstrap a new cluster before the backup is restored. The
 * context still has the lost cluster's ID.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
final class OtherClusterRestoreIT {
    @TempDir
    private Path home;

    private KillableCtl program;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldRestoreOntoHostsThatBootstrappedAnotherCluster() throws Exception {
        program = new KillableCtl(home, new Random(1));
        program.succeed("playground", "start", "--nodes", "2");
        program.succeed("kv", "put", "lost", "1", "--context", "playground");
        String archive = home.resolve("lost.tar.gz").toString();
        program.succeed("backup", "create", archive, "--context", "playground");
        String lost = clusterId();
        program.succeed("playground", "stop");
        program.succeed("playground", "start", "--nodes", "2");
        program.succeed("kv", "put", "new", "1", "--context", "playground");
        String newClusterId = clusterId();
        setClusterIdInContext(lost);

        CtlRun unconfirmed = program.ctl("restore", "run", archive, "--context", "playground", "--yes");
        program.succeed("restore", "run", archive, "--context", "playground", "--confirm", newClusterId);

        assertThat(unconfirmed.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(unconfirmed.err()).contains("--confirm " + newClusterId);
        program.succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(clusterId()).isEqualTo(lost);
        assertThat(program.succeed("kv", "list", "-o", "name", "--context", "playground")
                        .outLines())
                .containsExactly("lost");
    }

    private String clusterId() throws IOException {
        JsonNode status = Json.mapper()
                .readTree(program.ctl("status", "--context", "playground", "-o", "json")
                        .out());
        return status.path("cluster_id").asText();
    }

    private void setClusterIdInContext(String cluster) throws IOException {
        Path file = home.resolve("config/raftkvctl/config.yaml");
        String context = "- name: playground\n";
        Files.writeString(file, Files.readString(file).replace(context, context + "  cluster_id: " + cluster + "\n"));
        assertThat(file).content().contains(cluster);
    }
}
