package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a context's cluster ID through a creation, an emptied node and restores, with a real agent. */
@Tag("release-processes")
final class ClusterIdIT {
    @TempDir
    private Path home;

    @AfterEach
    void stop() {
        run("playground stop");
    }

    @Test
    void shouldChangeTheIdOnlyAfterACreationOrRestore() throws IOException {
        Path playground = home.resolve(".local/state/raftkvctl/playgrounds/playground");
        succeed("playground start --nodes 1");
        succeed("kv put first 1");
        succeed("backup create ~/first.tar.gz");
        String first = status("/cluster_id");

        succeed("playground kill node1");
        new LocalDisk().deleteTree(playground);
        succeed("playground start --nodes 1");
        succeed("kv put second 1");
        String second = status("/cluster_id");
        String url = status("/nodes/0/http");
        assertThat(second).isNotEqualTo(first);

        succeed("playground kill node1");
        new LocalDisk().deleteTree(playground.resolve("node1/data"));
        succeed("playground start node1");
        assertThat(run("status").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run("kv put lost 1").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(succeed("kv list --endpoints " + url).out()).isEmpty();

        assertThat(run("restore run ~/first.tar.gz --yes").err()).contains("--confirm " + second);
        succeed("restore run ~/first.tar.gz --yes --confirm " + second);
        assertThat(succeed("kv list").outLines()).containsExactly("first");

        succeed("context set --cluster-id " + second);
        succeed("restore run ~/first.tar.gz --yes --confirm " + second);
        assertThat(status("/cluster_id")).as("the pinned ID follows too").isEqualTo(first);
    }

    private String status(String pointer) throws IOException {
        return Json.mapper()
                .readTree(succeed("status -o json").out())
                .at(pointer)
                .asText();
    }

    private CtlRun succeed(String line) {
        CtlRun run = run(line);
        assertThat(run.code()).as("%s: %s", line, run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private CtlRun run(String line) {
        return CtlRun.with(home)
                .environment(
                        "RAFTKV_AGENT",
                        KillableCtl.AGENT.resolve("bin/raftkv-agent").toString())
                .run(line.replace("~", home.toString()).split(" "));
    }
}
