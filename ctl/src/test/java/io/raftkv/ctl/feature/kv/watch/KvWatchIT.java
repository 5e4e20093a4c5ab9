package io.raftkv.ctl.feature.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kv watch} against real agents, and kills the agent that it is connected to. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class KvWatchIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** Records its PID, context and revision, waits until the test creates the file {@code go}, and then fails. */
    private static final String SLOW =
            "echo $$ $RAFTKVCTL_CONTEXT $RAFTKVCTL_REVISION >>runs; until rm go 2>/dev/null; do sleep 0.1; done; exit 3";

    @TempDir
    private Path home;

    private KillableCtl program;
    private final List<Process> watchers = new ArrayList<>();

    @AfterEach
    void stop() {
        watchers.forEach(Process::destroy);
        program.ctl("playground", "stop");
    }

    @Test
    @Tag("smoke")
    void shouldShowEachChangeOnceAndRunTheCommandAfterTheLastOne() throws Exception {
        program = new KillableCtl(home, new Random(0));
        program.succeed("playground", "start");
        program.succeed("context", "use", "playground");
        watchers.add(program.start("kv", "watch", "app/", "-o", "name"));
        watchers.add(program.start("kv", "watch", "app/", "--", "sh", "-c", SLOW));
        Await.that("both watch", SOON, () -> program.output().split("watching app/", -1).length == 3);
        Await.that("the command runs at the start", SOON, () -> runs().size() == 1);

        put("app/a");
        put("elsewhere");
        program.succeed("playground", "kill", "node1");
        program.succeed("wait", "--for=leader");
        put("app/b");
        String last = put("app/c");

        Await.that(
                "all is shown",
                SOON,
                () -> Files.readString(home.resolve("out")).contains("app/c"));
        assertThat(home.resolve("out")).hasContent("app/a\napp/b\napp/c");
        assertThat(runs()).as("one run at a time").hasSize(1);
        Await.that("the command runs after the last change", SOON, () -> {
            List<String> runs = runs();
            boolean done = runs.get(runs.size() - 1).endsWith(" playground " + last);
            if (!done) {
                Files.writeString(home.resolve("go"), "");
            }
            return done;
        });

        int before = runs().size();
        Files.writeString(home.resolve("go"), "");
        Await.that("a run that has failed is repeated without a change", SOON, () -> runs().size() > before);
        assertThat(program.output()).contains("sh exited with code 3; retrying in");
        watchers.get(1).destroy();

        long command = Long.parseLong(runs().get(runs().size() - 1).split(" ")[0]);
        Await.that(
                "the command ends with the watch",
                SOON,
                () -> ProcessHandle.of(command).isEmpty());
    }

    /** Returns the write's revision. */
    private String put(String key) {
        return program.succeed("kv", "put", key, "v").out().strip().replaceFirst(".* ", "");
    }

    private List<String> runs() throws Exception {
        return Files.exists(home.resolve("runs")) ? Files.readAllLines(home.resolve("runs")) : List.of();
    }
}
