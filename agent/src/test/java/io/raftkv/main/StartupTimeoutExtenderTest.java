package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.main.AgentProcess.StartupTimeoutExtender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start gets more time as long as it reads, and none when it hangs. */
class StartupTimeoutExtenderTest {
    @TempDir
    Path directory;

    private final List<Duration> given = new ArrayList<>();

    @Test
    void shouldExtendTimeoutOnlyWhileBytesAreRead() throws IOException {
        Path counters = directory.resolve("io");
        StartupTimeoutExtender start = new StartupTimeoutExtender(counters, given::add);
        long[] read = {100L << 20, 200L << 20, 201L << 20, 201L << 20, 300L << 20};
        List<Integer> asked = new ArrayList<>();
        for (long bytes : read) {
            Files.writeString(counters, "rchar: " + bytes + "\nwchar: 7\nread_bytes: 9\n");
            start.checkProgress();
            asked.add(given.size());
        }
        assertThat(asked).containsExactly(1, 2, 2, 2, 3);
        assertThat(given).containsOnly(StartupTimeoutExtender.EXTENSION);
    }

    @Test
    void shouldReadProcessIoCounters() throws IOException {
        StartupTimeoutExtender start = new StartupTimeoutExtender(given::add);
        start.checkProgress();
        given.clear();
        Files.readAllBytes(Files.write(directory.resolve("snapshot"), new byte[17 << 20]));
        start.checkProgress();

        assertThat(given).hasSize(1);
    }

    @Test
    void shouldNotExtendTimeoutWhenIoCountersAreUnavailable() {
        new StartupTimeoutExtender(directory.resolve("absent"), given::add).checkProgress();

        assertThat(given).isEmpty();
    }
}
