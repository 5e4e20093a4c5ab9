package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends SIGKILL to raftkvctl, or to the source agent, during a backup of a real cluster into a repository. No
 * incomplete archive may have a backup's name, existing backups must stay unchanged, and the next backup must succeed.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
@Tag("seeded")
final class KilledBackupIT {
    private static final int KILLS = 6;
    private static final int TORTURE_KILLS = 100;
    private static final int VALUES = 12;
    private static final int VALUE_BYTES = 900_000;

    /** The backup phase in which the kill occurs. {@code SOURCE_STREAMING} kills the agent instead of raftkvctl. */
    private enum KillPhase {
        /** A random time, which can be before the backup starts or after it finishes. */
        ANY,
        MARKER_WRITTEN,
        STREAMING,
        VERIFYING,
        PUBLISHED,
        SOURCE_STREAMING
    }

    @TempDir
    private Path home;

    private Path repo;
    private String endpoints;
    private KillableCtl cli;
    private final Map<KillPhase, Integer> killsByPhase = new EnumMap<>(KillPhase.class);

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldSucceedWhenRerunAfterKill() throws Exception {
        cli = new KillableCtl(home, new Random(1));
        repo = home.resolve("repo");
        cli.succeed("playground", "start", "--nodes", "2");
        endpoints = endpoints();
        Path value = home.resolve("value");
        byte[] bytes = new byte[VALUE_BYTES];
        for (int number = 0; number < VALUES; number++) {
            new Random(number).nextBytes(bytes);
            Files.write(value, bytes);
            cli.succeed("kv", "put", "key" + number, "--file", value.toString(), "--context", "playground");
        }
        cli.succeed("repo", "init", repo.toString());
        backUp();

        Campaign.of("backups killed", KILLS, TORTURE_KILLS).forEachSeed(this::killOnce);

        System.out.println("killed while " + killsByPhase);
        assertThat(killsByPhase).hasSizeGreaterThanOrEqualTo(KillPhase.values().length - 1);
    }

    private void killOnce(long seed) throws Exception {
        Random random = new Random(seed);
        KillPhase phase = KillPhase.values()[(int) (seed % KillPhase.values().length)];
        Map<String, String> before = backupDigests();
        Process process = cli.start("backup", "create", "--repo", repo.toString(), "--endpoints", endpoints);
        awaitPhase(process, phase, before, random);
        boolean killed = process.isAlive();
        if (phase == KillPhase.SOURCE_STREAMING) {
            killTheSource(process);
        } else {
            process.destroyForcibly().waitFor();
        }
        if (killed) {
            killsByPhase.merge(phase, 1, Integer::sum);
        }

        Map<String, String> after = backupDigests();
        assertThat(after).as("existing backups are unchanged").containsAllEntriesOf(before);
        for (String name : after.keySet()) {
            if (name.startsWith("b-") && !before.containsKey(name)) {
                cli.succeed("backup", "verify", repo.resolve(name).toString());
            }
        }
        backUp();
        assertThat(cli.succeed("repo", "check", "--repo", repo.toString()).out())
                .as("%s, seed %s", phase, seed)
                .contains("no problems");
        assertThat(List.of(names(repo.resolve("incoming")), names(repo.resolve("locks"))))
                .as("only temporary .new files remain, which are cleaned up after five minutes")
                .allMatch(names -> names.stream().allMatch(name -> name.endsWith(".new")));
        assertThat(backupDigests()).containsAllEntriesOf(after);
    }

    /** Kills the source agent. The command must either fail over to another node or report that the backup failed. */
    private void killTheSource(Process process) throws Exception {
        String output = cli.output();
        String source = output.substring(output.lastIndexOf("Source ") + 7).split(" ")[0];
        cli.succeed("playground", "kill", source);
        assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(process.exitValue())
                .as(cli.output())
                .isIn(
                        ExitCode.OK.value(),
                        ExitCode.FAILURE.value(),
                        ExitCode.NO_LEADER.value(),
                        ExitCode.TIMEOUT.value());
        cli.succeed("playground", "start", source);
        cli.succeed("wait", "--for=healthy", "--context", "playground");
    }

    private void backUp() {
        cli.succeed("backup", "create", "--repo", repo.toString(), "--context", "playground", "--quiet");
    }

    private String endpoints() throws IOException {
        cli.succeed("wait", "--for=healthy", "--context", "playground");
        return String.join(",", cli.agents().values());
    }

    private void awaitPhase(Process process, KillPhase phase, Map<String, String> before, Random random)
            throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(4_000));
        long bytes = random.nextInt(VALUES * VALUE_BYTES);
        Await.closely(
                () -> phase + " or the process's exit; " + cli.output(),
                KillableCtl.STEP_MAX,
                () -> !process.isAlive()
                        || switch (phase) {
                            case ANY -> System.nanoTime() >= until;
                            case MARKER_WRITTEN -> hasIncoming(".json", 0);
                            case STREAMING, SOURCE_STREAMING -> hasIncoming(".tar.gz", bytes);
                            case VERIFYING -> readsAnArchive(process);
                            case PUBLISHED ->
                                names(repo).stream()
                                        .anyMatch(name -> name.startsWith("b-") && !before.containsKey(name));
                        });
    }

    private boolean hasIncoming(String suffix, long bytes) throws IOException {
        for (String name : names(repo.resolve("incoming"))) {
            if (name.endsWith(suffix)
                    && repo.resolve("incoming").resolve(name).toFile().length() >= bytes) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the process has an archive open in read-only mode. */
    private static boolean readsAnArchive(Process process) throws IOException {
        Path descriptors = Path.of("/proc", Long.toString(process.pid()), "fd");
        for (String descriptor : names(descriptors)) {
            try {
                if (Files.readSymbolicLink(descriptors.resolve(descriptor))
                        .toString()
                        .endsWith(".tar.gz")) {
                    return Files.readString(descriptors.resolveSibling("fdinfo").resolve(descriptor))
                            .lines()
                            .anyMatch(line -> line.matches("flags:.*0"));
                }
            } catch (NoSuchFileException closedMeanwhile) {
                continue;
            }
        }
        return false;
    }

    /** Returns the SHA-256 digest of every archive and catalog entry, keyed by relative path. */
    private Map<String, String> backupDigests() throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (String name : names(repo)) {
            if (name.startsWith("b-")) {
                digests.put(name, Sha256.of(Files.readAllBytes(repo.resolve(name))));
            }
        }
        for (String name : names(repo.resolve("catalogue"))) {
            if (name.startsWith("b-")) {
                digests.put("catalogue/" + name, Sha256.of(Files.readAllBytes(repo.resolve("catalogue/" + name))));
            }
        }
        return digests;
    }

    private static List<String> names(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
