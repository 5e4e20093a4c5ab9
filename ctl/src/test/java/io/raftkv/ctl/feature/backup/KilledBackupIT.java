package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.snapshot.FileHasher;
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
 * A real raftkvctl that is killed with -9 while it backs a real cluster up into a repository, and the agent that it
 * reads from: nothing half carries a backup's name, old backups stay as they are, and running it again ends right.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
@Tag("seeded")
final class KilledBackupIT {
    private static final int KILLS = 6;
    private static final int TORTURE_KILLS = 100;
    private static final int VALUES = 12;
    private static final int VALUE_BYTES = 900_000;

    /** What is killed when. */
    private enum Moment {
        /** Anywhere, also before it has begun or after it has ended. */
        ANY,
        MARKED,
        STREAMING,
        PROVING,
        PUBLISHED,
        SOURCE_STREAMING
    }

    @TempDir
    private Path home;

    private Path repo;
    private String endpoints;
    private KillableCtl program;
    private final Map<Moment, Integer> seen = new EnumMap<>(Moment.class);

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldSucceedWhenRerunAfterKill() throws Exception {
        program = new KillableCtl(home, new Random(1));
        repo = home.resolve("repo");
        program.succeed("playground", "start", "--nodes", "2");
        endpoints = endpoints();
        Path value = home.resolve("value");
        byte[] bytes = new byte[VALUE_BYTES];
        for (int number = 0; number < VALUES; number++) {
            new Random(number).nextBytes(bytes);
            Files.write(value, bytes);
            program.succeed("kv", "put", "key" + number, "--file", value.toString(), "--context", "playground");
        }
        program.succeed("repo", "init", repo.toString());
        backUp();

        Campaign.of("backups killed", KILLS, TORTURE_KILLS).forEachSeed(this::killOnce);

        System.out.println("killed while " + seen);
        assertThat(seen).hasSizeGreaterThanOrEqualTo(Moment.values().length - 1);
    }

    private void killOnce(long seed) throws Exception {
        Random random = new Random(seed);
        Moment moment = Moment.values()[(int) (seed % Moment.values().length)];
        Map<String, String> before = backups();
        Process process = program.start("backup", "create", "--repo", repo.toString(), "--endpoints", endpoints);
        await(process, moment, before, random);
        boolean killed = process.isAlive();
        if (moment == Moment.SOURCE_STREAMING) {
            killTheSource(process);
        } else {
            process.destroyForcibly().waitFor();
        }
        if (killed) {
            seen.merge(moment, 1, Integer::sum);
        }

        Map<String, String> after = backups();
        assertThat(after).as("older backups").containsAllEntriesOf(before);
        for (String name : after.keySet()) {
            if (name.startsWith("b-") && !before.containsKey(name)) {
                program.succeed("backup", "verify", repo.resolve(name).toString());
            }
        }
        backUp();
        assertThat(program.succeed("repo", "check", "--repo", repo.toString()).out())
                .as("%s, seed %s", moment, seed)
                .contains("no problems");
        assertThat(List.of(names(repo.resolve("incoming")), names(repo.resolve("locks"))))
                .as("but for small files that never got their names, and go after five minutes")
                .allMatch(names -> names.stream().allMatch(name -> name.endsWith(".new")));
        assertThat(backups()).containsAllEntriesOf(after);
    }

    /** Another node takes its place, or the command says that there is no backup. */
    private void killTheSource(Process process) throws Exception {
        String output = program.output();
        String source = output.substring(output.lastIndexOf("Source ") + 7).split(" ")[0];
        program.succeed("playground", "kill", source);
        assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(process.exitValue())
                .as(program.output())
                .isIn(
                        ExitCode.OK.value(),
                        ExitCode.FAILURE.value(),
                        ExitCode.NO_LEADER.value(),
                        ExitCode.TIMEOUT.value());
        program.succeed("playground", "start", source);
        program.succeed("wait", "--for=healthy", "--context", "playground");
    }

    private void backUp() {
        program.succeed("backup", "create", "--repo", repo.toString(), "--context", "playground", "--quiet");
    }

    private String endpoints() throws IOException {
        program.succeed("wait", "--for=healthy", "--context", "playground");
        return String.join(",", program.agents().values());
    }

    private void await(Process process, Moment moment, Map<String, String> before, Random random)
            throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(4_000));
        long bytes = random.nextInt(VALUES * VALUE_BYTES);
        Await.closely(
                () -> moment + " or the end; " + program.output(),
                KillableCtl.STEP_MAX,
                () -> !process.isAlive()
                        || switch (moment) {
                            case ANY -> System.nanoTime() >= until;
                            case MARKED -> hasIncoming(".json", 0);
                            case STREAMING, SOURCE_STREAMING -> hasIncoming(".tar.gz", bytes);
                            case PROVING -> readsAnArchive(process);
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

    /** Whether it has an archive open that it cannot write to. */
    private static boolean readsAnArchive(Process process) throws IOException {
        Path open = Path.of("/proc", Long.toString(process.pid()), "fd");
        for (String descriptor : names(open)) {
            try {
                if (Files.readSymbolicLink(open.resolve(descriptor)).toString().endsWith(".tar.gz")) {
                    return Files.readString(open.resolveSibling("fdinfo").resolve(descriptor))
                            .lines()
                            .anyMatch(line -> line.matches("flags:.*0"));
                }
            } catch (NoSuchFileException closedMeanwhile) {
                continue;
            }
        }
        return false;
    }

    /** Every archive and every entry of the catalogue with its digest. */
    private Map<String, String> backups() throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (String name : names(repo)) {
            if (name.startsWith("b-")) {
                digests.put(name, FileHasher.sha256(Files.readAllBytes(repo.resolve(name))));
            }
        }
        for (String name : names(repo.resolve("catalogue"))) {
            if (name.startsWith("b-")) {
                digests.put(
                        "catalogue/" + name, FileHasher.sha256(Files.readAllBytes(repo.resolve("catalogue/" + name))));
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
