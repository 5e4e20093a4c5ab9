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

/** Tests that systemd's start timeout is extended only if the process has read 16 MiB since the last check. */
class StartupTimeoutExtenderTest {
    @TempDir
    Path directory;

    private final List<Duration> extensions = new ArrayList<>();

    @Test
    void shouldExtendTimeoutOnlyWhileBytesAreRead() throws IOException {
        Path counters = directory.resolve("io");
        StartupTimeoutExtender extender = new StartupTimeoutExtender(counters, extensions::add);
        long[] totalBytesRead = {100L << 20, 200L << 20, 201L << 20, 201L << 20, 300L << 20};
        List<Integer> extensionCounts = new ArrayList<>();
        for (long bytes : totalBytesRead) {
            Files.writeString(counters, "rchar: " + bytes + "\nwchar: 7\nread_bytes: 9\n");
            extender.checkProgress();
            extensionCounts.add(extensions.size());
        }
        assertThat(extensionCounts).containsExactly(1, 2, 2, 2, 3);
        assertThat(extensions).containsOnly(StartupTimeoutExtender.EXTENSION);
    }

    @Test
    void shouldReadProcessIoCounters() throws IOException {
        StartupTimeoutExtender extender = new StartupTimeoutExtender(extensions::add);
        extender.checkProgress();
        extensions.clear();
        Files.readAllBytes(Files.write(directory.resolve("snapshot"), new byte[17 << 20]));
        extender.checkProgress();

        assertThat(extensions).hasSize(1);
    }

    @Test
    void shouldNotExtendTimeoutWhenIoCountersAreUnavailable() {
        new StartupTimeoutExtender(directory.resolve("absent"), extensions::add).checkProgress();

        assertThat(extensions).isEmpty();
    }
}
