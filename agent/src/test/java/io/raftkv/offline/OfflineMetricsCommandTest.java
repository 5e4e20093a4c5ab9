package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each agent records its metrics and events in a history file, which {@code offline metrics} prints. A systemd service
 * keeps the file in its cache directory, and any other agent in its data directory. These tests check which of the two
 * files the command reads.
 */
final class OfflineMetricsCommandTest {
    @TempDir
    private Path cache;

    @TempDir
    private Path data;

    @Test
    void shouldPreferTheServicesNewerFileEvenThroughASymbolicLink(@TempDir Path links) throws IOException {
        writeStartEvent(data, data, "by-hand", 100);
        writeStartEvent(cache, data, "service", 10);
        Path link = Files.createSymbolicLink(links.resolve("data"), data);

        assertThat(run("metrics", "--cache-dir", cache, link).out()).contains("version=service");
    }

    @Test
    void shouldReadHistoryWhenDataDirectoryIsMissing() throws IOException {
        writeStartEvent(cache, data.resolve("gone"), "service", 10);

        assertThat(run("metrics", "--cache-dir", cache, data.resolve("gone") + "/")
                        .out())
                .contains("version=service");
    }

    @Test
    void shouldIgnoreTheFileOfAServiceWithAnotherDataDirectory() throws IOException {
        writeStartEvent(cache, Path.of("/var/lib/raftkv"), "service", 10);
        assertThat(run("metrics", "--cache-dir", cache, data).exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());

        writeStartEvent(data, data, "manual", 100);
        assertThat(run("metrics", "--cache-dir", cache, data).out()).contains("version=manual");
    }

    @Test
    void shouldAcceptTheCommandsFormerName() throws IOException {
        writeStartEvent(data, data, "manual", 100);

        assertThat(run("past", "--cache-dir", cache, data).out()).contains("version=manual");
    }

    /** Writes a history with one event, whose version identifies this history in the command's output. */
    private static void writeStartEvent(Path historyDirectory, Path dataDirectory, String version, int secondsAgo)
            throws IOException {
        Instant then = Instant.now().minusSeconds(secondsAgo);
        try (HistoryFile historyFile = HistoryFile.openForWriting(historyDirectory)) {
            historyFile.add(HistoryEvent.of(
                    then, HistoryEvent.STARTED, "version", version, HistoryFile.DATA_DIRECTORY, dataDirectory));
        }
        Files.setLastModifiedTime(historyDirectory.resolve(HistoryFile.FILE_NAME), FileTime.from(then));
    }
}
