package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kv diff} and {@code kv undo} on three backup chains, and counts the replays. */
@Tag("weekly-processes")
final class UndoAcrossChainsIT {
    /** Records each replay. */
    private static final String AGENT_WRAPPER = """
            #!/bin/sh
            case "$*" in *--progress*)
                echo >>"$(dirname "$0")/replays"
            esac
            exec '%s' "$@"
            """;

    @TempDir
    private Path home;

    private KillableCtl program;

    @AfterEach
    void stop() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldReplayOnlyTheChainsThatAffectTheResult() throws Exception {
        program = new KillableCtl(home, new Random());
        run("playground start --nodes 1", "context use playground");
        program.succeed("repo", "init", home.resolve("repository").toString(), "--name", "main");
        // The node's WAL must be larger than the full backups, or it replaces them.
        program.succeed("kv", "put", "padding", "x".repeat(500_000));
        run("kv put app/gone good", "kv put app/back good", "backup create");
        String since = " --prefix app/ --since " + Instant.now();
        run("kv put app/new bad");
        String undoFirst = "kv undo --dry-run" + since + " --until " + Instant.now();
        startChain();
        run("kv delete app/gone", "kv delete app/back");
        String undoBoth = "kv undo --dry-run" + since + " --until " + Instant.now();
        startChain();
        run("kv put app/back later", "kv delete app/back", "backup create --incremental");

        Path wrapper = Files.writeString(
                home.resolve("agent"), AGENT_WRAPPER.formatted(KillableCtl.AGENT.resolve("bin/raftkv-agent")));
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        program = new KillableCtl(home, new Random(), wrapper);

        assertThat(withReplays(1, undoFirst))
                .contains("delete 1 created key: app/new")
                .doesNotContain("app/gone");
        assertThat(withReplays(2, "kv diff" + since)).contains("1 created, 0 changed, 2 deleted");
        String plan = withReplays(3, undoBoth);
        assertThat(plan).contains("1 created key: app/new", "1 deleted key: app/gone", "1 conflicting key: app/back");
    }

    /** The new chain's first incremental backup also extends the previous chain, so that the two overlap. */
    private void startChain() {
        run("kv put other 1", "backup create --incremental", "backup create");
        run("kv put other 2", "backup create --incremental");
    }

    private String withReplays(int count, String command) throws IOException {
        Path replays = Files.writeString(home.resolve("replays"), "");
        String output = program.succeed(command.split(" ")).out();
        assertThat(Files.readAllLines(replays)).as(command).hasSize(count);
        return output;
    }

    private void run(String... commands) {
        for (String command : commands) {
            program.succeed(command.split(" "));
        }
    }
}
