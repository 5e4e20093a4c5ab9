package io.raftkv.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Repeatedly writes and deletes a file while power cuts and kills interrupt the process. After each restart, the file
 * must have the complete old or new content. Content that was acknowledged or read must never be lost.
 */
@Tag("seeded")
class AtomicFilePowerCutTest {
    private static final int RUNS = 200;
    private static final int TORTURE_RUNS = 2_000;
    private static final int RESTARTS = 12;
    private static final Path FILE = Path.of("/data/raft/file");

    @Test
    void shouldContainCompleteOldOrNewContent() {
        Campaign.of("power cuts of a small file", RUNS, TORTURE_RUNS)
                .forEachSeed(seed -> new Simulation(new Random(seed)).run());
    }

    private static final class Simulation {
        private final Random random;
        private final SimulatedDisk disk;
        /** The contents that the next read may return. The empty string means that the file does not exist. */
        private Set<String> allowedContents = Set.of("");

        Simulation(Random random) {
            this.random = random;
            this.disk = new SimulatedDisk(random.nextLong());
        }

        void run() throws IOException {
            for (int restart = 0; restart < RESTARTS; restart++) {
                disk.cutPowerAt(disk.operations() + 1 + random.nextInt(40));
                try {
                    changeUntilInterrupted();
                } catch (SimulatedDisk.PowerCut e) {
                    // Even a read can be interrupted, because it calls fsync.
                }
                if (random.nextInt(3) == 0) {
                    disk.kill();
                } else {
                    disk.crash(Survival.values()[random.nextInt(3)]);
                }
            }
            assertAllowedContent();
        }

        private void changeUntilInterrupted() throws IOException {
            disk.createDirectories(FILE.getParent());
            assertAllowedContent();
            while (true) {
                if (random.nextInt(6) == 0) {
                    change("", () -> new AtomicFile(disk, FILE).delete());
                } else {
                    byte[] content = new byte[random.nextInt(3_000)];
                    Arrays.fill(content, (byte) ('a' + random.nextInt(26)));
                    change(text(content), () -> new AtomicFile(disk, FILE).write(content));
                }
            }
        }

        private interface Change {
            void make() throws IOException;
        }

        private void change(String next, Change change) throws IOException {
            Set<String> before = allowedContents;
            allowedContents = new HashSet<>(before);
            allowedContents.add(next);
            change.make();
            allowedContents = Set.of(next);
        }

        private void assertAllowedContent() throws IOException {
            Optional<byte[]> found =
                    disk.isDirectory(FILE.getParent()) ? new AtomicFile(disk, FILE).read() : Optional.empty();
            String text = found.map(Simulation::text).orElse("");
            assertThat(text).isIn(allowedContents);
            if (!text.isEmpty()) {
                // A reader acts on the content, so the content must now be durable. A missing file has no such
                // guarantee, because a deletion that was not synced can be undone.
                allowedContents = Set.of(text);
            }
        }

        /** Abbreviates runs of one letter, so that a mix of two contents is still visible. */
        private static String text(byte[] content) {
            String letters = new String(content, StandardCharsets.US_ASCII);
            return content.length + " bytes: " + letters.replaceAll("(.)\\1{9,}", "$1...");
        }
    }
}
