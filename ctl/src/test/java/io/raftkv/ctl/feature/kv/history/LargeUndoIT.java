package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.testing.KillableCtl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kv undo} as a process with its default memory settings. */
@Tag("weekly-processes")
final class LargeUndoIT {
    private static final int KEYS = 1_000_000;
    private static final int BATCH = 1_000;

    @TempDir
    private Path home;

    private KillableCtl program;
    private Process undo;

    @AfterEach
    void stop() {
        if (undo != null) {
            undo.destroyForcibly();
        }
        program.ctl("playground", "stop");
    }

    @Test
    void shouldUndoAHundredThousandChangesAmongAMillionKeys() throws Exception {
        program = new KillableCtl(home, new Random());
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("context", "use", "playground");
        program.succeed("repo", "init", home.resolve("repository").toString(), "--name", "main");
        Context context = Context.of("playground", List.copyOf(program.agents().values()));
        try (AgentClient client = AgentClient.of(context, Optional.empty(), KillableCtl.STEP_MAX)) {
            String good = "good".repeat(25);
            putEvery(client, 1, good);
            program.succeed("backup", "create");
            String since = Instant.now().toString();
            putEvery(client, 10, "bad");

            undo = program.start("kv", "undo", "--prefix", "app/", "--since", since, "--yes");

            assertThat(undo.waitFor()).as(program.output()).isZero();
            System.out.println(program.output());
            assertThat(Files.readString(home.resolve("out"))).contains("100000 reverted");
            assertThat(program.output()).containsPattern("\\d+ keys done");
            assertThat(Stream.generate(new AgentKeyState(client).list("app/")::next)
                            .takeWhile(Optional::isPresent)
                            .filter(key -> Bytes.wrap(key.orElseThrow().value())
                                    .toUtf8()
                                    .equals(good))
                            .count())
                    .isEqualTo(KEYS);
        }
    }

    private static void putEvery(AgentClient client, int step, String value) {
        for (int first = 0; first < KEYS / step; first += BATCH) {
            client.batch(Json.bytes(Map.of(
                    "operations",
                    IntStream.range(first, first + BATCH)
                            .mapToObj(i -> Map.of("op", "put", "key", "app/" + i * step, "value", value))
                            .toList())));
        }
    }
}
