package io.raftkv.ctl.lab.campaign;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A moment during a random step of the next command, or at a random time if that command has no journal. */
final class InterruptionPoint {
    private static final int DELAY_MILLIS_MAX = 600;
    private static final int STARTUP_MILLIS = 250;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final boolean journaled;
    private final double progress;
    private final int delayMillis;
    private final List<Path> earlier;

    InterruptionPoint(Scene scene, Random random) throws IOException {
        this.directory = scene.workstation().file("/root/.local/state/raftkvctl/ops");
        this.journaled = scene.spec().procedure().isJournaled();
        // A machine is lost in the middle half of the steps, so that work is both done and left to do.
        this.progress =
                scene.spec().interruption().losesMachine() ? random.nextDouble(0.25, 0.75) : random.nextDouble();
        this.delayMillis = random.nextInt(DELAY_MILLIS_MAX);
        this.earlier = journals();
    }

    /** Blocks until the command has reached the moment, or has exited. */
    void await(Process process) throws Exception {
        if (!journaled) {
            process.waitFor(STARTUP_MILLIS + delayMillis, TimeUnit.MILLISECONDS);
            return;
        }
        Await.closely(
                () -> "the command reaches the selected step",
                Workstation.COMMAND_TIMEOUT,
                () -> process.waitFor(20, TimeUnit.MILLISECONDS) || currentProgress() > progress);
        // The last step ends the delay, because that step may be short.
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        while (process.isAlive() && System.nanoTime() - end < 0 && currentProgress() < 1) {
            process.waitFor(20, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the fraction of its steps that the new operation has started. */
    private double currentProgress() throws IOException {
        Optional<Path> journal =
                journals().stream().filter(file -> !earlier.contains(file)).findFirst();
        if (journal.isEmpty()) {
            return 0;
        }
        String text = Files.readString(journal.get());
        int started = Pattern.compile("\"step\":(\\d+)")
                .matcher(text)
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .max()
                .orElse(0);
        return started == 0
                ? 0
                : (double) started
                        / JSON.readTree(text.substring(text.indexOf('{')))
                                .path("steps")
                                .size();
    }

    private List<Path> journals() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".journal")).toList();
        }
    }
}
