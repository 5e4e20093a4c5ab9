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

/** {@code past} finds the history of the node that it is asked for, and of no other. */
final class OfflineMetricsCommandTest {
    @TempDir
    private Path cache;

    @TempDir
    private Path data;

    @Test
    void shouldPreferServiceHistoryOverEarlierManualRun(@TempDir Path links) throws IOException {
        started(data, data, "by-hand", 100);
        started(cache, data, "service", 10);
        Path link = Files.createSymbolicLink(links.resolve("data"), data);

        assertThat(run("past", "--cache-dir", cache, link).out()).contains("version=service");
    }

    @Test
    void shouldReadHistoryWhenDataDirectoryIsMissing() throws IOException {
        started(cache, data.resolve("gone"), "service", 10);

        assertThat(run("past", "--cache-dir", cache, data.resolve("gone") + "/").out())
                .contains("version=service");
    }

    @Test
    void shouldNotUseServiceHistoryForPlayground() throws IOException {
        started(cache, Path.of("/var/lib/raftkv"), "service", 10);
        assertThat(run("past", "--cache-dir", cache, data).exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());

        started(data, data, "playground", 100);
        assertThat(run("past", "--cache-dir", cache, data).out()).contains("version=playground");
    }

    private static void started(Path place, Path dataDirectory, String version, int secondsAgo) throws IOException {
        Instant then = Instant.now().minusSeconds(secondsAgo);
        try (HistoryFile historyFile = HistoryFile.openForWriting(place)) {
            historyFile.add(HistoryEvent.of(
                    then, HistoryEvent.STARTED, "version", version, HistoryFile.DATA_DIRECTORY, dataDirectory));
        }
        Files.setLastModifiedTime(place.resolve(HistoryFile.FILE_NAME), FileTime.from(then));
    }
}
