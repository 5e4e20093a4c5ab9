package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the offline {@code data} commands and {@code compact} on a real agent's data directory. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class DataIT {
    private static final Path AGENT =
            Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath();

    @TempDir
    Path home;

    @AfterEach
    void stopPlayground() {
        ctl("playground", "stop");
    }

    @Test
    void shouldInspectStoppedNodeAndSalvageDamagedData() throws IOException {
        succeed("playground", "start", "--nodes", "1");
        for (int i = 1; i <= 5; i++) {
            succeed("kv", "put", "key" + i, "value " + i, "--context", "playground");
        }
        assertThat(data("verify").code()).isEqualTo(ExitCode.LOCKED);
        succeed("playground", "kill", "node1");

        assertThat(data("verify").out()).contains("everything is intact");
        String intactHash = json(data("hash", "-o", "json")).path("state_hash").asText();
        CtlRun dump = data("wal-dump", "--values");
        assertThat(dump.out()).contains("put key3  7 bytes  value 3");
        Path saved = home.resolve("saved");
        assertThat(json(data("repair", "-o", "json", "--to", saved.toString()))
                        .path("state_hash")
                        .asText())
                .isEqualTo(intactHash);

        corruptWalRecord(offsetOf("put key3", dump.outLines()));
        assertThat(data("verify").code()).isEqualTo(ExitCode.DAMAGED);
        Path rest = home.resolve("rest");
        CtlRun repaired = data("repair", "--to", rest.toString());
        assertThat(repaired.out()).contains("Not salvaged", ".wal at byte ");
        assertThat(ctl("data", "wal-dump", rest.toString()).out())
                .contains("put key2")
                .doesNotContain("put key3");
    }

    @Test
    void shouldPurgeADeletedValueFromEveryFile() throws IOException {
        String secret = "q7Zp1xLw9VbN3kTr";
        succeed("playground", "start", "--nodes", "1");
        String revision = json(ctl("kv", "put", "kept", "still here", "-o", "json", "--context", "playground"))
                .path("revision")
                .asText();
        String[] watch = {
            "kv", "watch", "password", "--after", revision, "--once", "-o", "json", "--context", "playground"
        };
        succeed("kv", "put", "password", secret, "--context", "playground");
        succeed("snapshot", "create", "--context", "playground");
        succeed("kv", "delete", "password", "--context", "playground");
        assertThat(ctl("compact", "--context", "playground").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(LiveFiles.containing(home, secret))
                .anyMatch(name -> name.endsWith(".wal"))
                .anyMatch(name -> name.endsWith(".sst"));

        assertThat(succeed(watch).out()).contains(secret);

        CtlRun compacted = ctl("compact", "--yes", "--context", "playground");

        assertThat(compacted.code()).as(compacted.err()).isEqualTo(ExitCode.OK);
        assertThat(compacted.err()).contains("existing backups still hold");
        CtlRun watched = ctl(watch);
        assertThat(watched.out()).doesNotContain(secret);
        assertThat(watched.code()).as(watched.err()).isEqualTo(ExitCode.REFUSED);
        succeed("playground", "kill", "node1");
        assertThat(LiveFiles.containing(home, secret)).isEmpty();
        assertThat(data("verify").out()).contains("everything is intact");
        assertThat(json(data("hash", "-o", "json")).path("key_count").asInt()).isEqualTo(1);
    }

    /** Returns the offset of the WAL record that contains a change. */
    private static long offsetOf(String change, Iterable<String> dump) {
        String record = "";
        for (String line : dump) {
            if (line.contains(change)) {
                return Long.parseLong(record.replaceAll(".*at byte (\\d+),.*", "$1"));
            }
            record = line.startsWith(" ") ? record : line;
        }
        throw new AssertionError("no " + change + " in " + dump);
    }

    private void corruptWalRecord(long recordOffset) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve(".local"));
                RandomAccessFile segment = new RandomAccessFile(
                        files.filter(file -> file.toString().endsWith(".wal"))
                                .findFirst()
                                .orElseThrow()
                                .toFile(),
                        "rw")) {
            // The record's header has 40 bytes, so this byte is in its payload.
            segment.seek(recordOffset + 45);
            int before = segment.read();
            segment.seek(recordOffset + 45);
            segment.write(before ^ 1);
        }
    }

    private CtlRun data(String... arguments) {
        return ctl(Stream.concat(
                        Stream.of("data"),
                        Stream.concat(Stream.of(arguments), Stream.of("--node", "node1", "--context", "playground")))
                .toArray(String[]::new));
    }

    private static JsonNode json(CtlRun run) throws IOException {
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return Json.mapper().readTree(run.out());
    }

    private CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.code())
                .as(String.join(" ", arguments) + "\n" + run.err())
                .isEqualTo(ExitCode.OK);
        return run;
    }

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", AGENT.toString()).run(arguments);
    }
}
