package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Forks a real node's backup history in the ways that operators do, and checks which backups are restored and pruned. A
 * rehearsal is a copy of production that was restored from its backup and uses the same repository.
 */
final class ForkedHistoryIT {
    @TempDir
    private Path home;

    private KillableCtl ctl;
    private FollowProcess follower;

    @BeforeEach
    void start() {
        ctl = new KillableCtl(home, new Random(1));
        ctl.succeed("playground", "start", "--nodes", "1");
        ctl.succeed("context", "use", "playground");
        ctl.succeed("repo", "init", home.resolve("repository").toString(), "--name", "main");
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (follower != null) {
            follower.kill();
        }
        ctl.ctl("playground", "stop");
    }

    @Test
    @Tag("weekly-processes")
    void shouldFollowTheRunningHistoryAfterAnAbortedRestore() throws Exception {
        String first = putAndBackUp("first");
        follower = new FollowProcess(home, "main", Duration.ofSeconds(1));
        String operation = restoreWithoutCompleting(first);
        follower.await("the restored epoch is backed up", () -> states().size() == 2);
        ctl.succeed("op", "abort", operation, "--yes");
        put("live");
        awaitBackedUp();
        follower.terminate();

        ctl.succeed("backup", "prune", "--keep-last", "1", "--yes");
        assertThat(states()).containsExactly("running", "open");
        assertThat(ctl.succeed("backup", "branch", "list").out())
                .containsSubsequence(
                        "began with the cluster's creation, and has no recorded end",
                        "began with a restore or recovery",
                        "was rolled back at");
        assertThat(json("backup", "status").at("/last/id").asText()).isEqualTo(newestOf("running"));
        assertThat(ctl.succeed("backup", "drill").out()).contains(newestOf("running"));
        assertThat(restoreLatest()).isEqualTo("live");

        putAndBackUp("restored");
        assertThat(states()).containsExactly("running", "retired", "open");
        assertThat(ctl.ctl("backup", "branch", "remove", newestOf("running"), "--yes")
                        .code())
                .isEqualTo(ExitCode.REFUSED);
        ctl.succeed("backup", "branch", "remove", newestOf("open"), "--yes");
        ctl.succeed("backup", "prune", "--keep-last", "1", "--yes");
        assertThat(states()).as("the final backup keeps the retired branch").containsExactly("running", "retired");
    }

    @Test
    void shouldKeepProductionsBackupsWhenARehearsalBacksUpAndPrunes() throws Exception {
        String production = putAndBackUp("production");
        ctl.succeed("playground", "kill", "node1"); // a copy refuses to start while it can reach the original
        ctl.succeed("playground", "start", "--name", "rehearsal", "--nodes", "1");
        try {
            ctl.succeed("context", "use", "rehearsal");
            ctl.succeed("restore", "run", production, "--yes");
            String rehearsal = putAndBackUp("rehearsal");
            assertThat(json("backup", "prune", "--keep-last", "1", "--yes").required("deleted"))
                    .isEmpty();

            ctl.succeed("context", "use", "playground");
            CtlRun refused = ctl.ctl("restore", "plan", "latest");
            assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains("has forked", production, rehearsal);
            assertThat(ctl.ctl("backup", "status", "--max-age", "1h").code()).isEqualTo(ExitCode.UNHEALTHY);
        } finally {
            ctl.succeed("playground", "stop", "--name", "rehearsal");
        }
        startNode();
        assertThat(restoreLatest()).isEqualTo("production");
    }

    @ParameterizedTest(name = "with {0} writes after the revert")
    @Tag("weekly-processes")
    @ValueSource(ints = {0, 30})
    void shouldStartANewChainAfterTheDataDirectoryIsReverted(int writes) throws Exception {
        putAndBackUp("first");
        ctl.succeed("playground", "kill", "node1");
        Path copy = home.resolve("copy");
        assertThat(new ProcessBuilder("cp", "-a", data().toString(), copy.toString())
                        .start()
                        .waitFor())
                .isZero();
        startNode();
        IntStream.range(0, 15).forEach(number -> put("lost " + number));
        String lost = putAndBackUp("lost");
        put("lost, and only in a continuous backup");
        follower = new FollowProcess(home, "main", Duration.ofSeconds(1));
        awaitBackedUp();
        follower.signal("STOP");

        ctl.succeed("playground", "kill", "node1");
        new LocalDisk().deleteTree(data());
        Files.move(copy, data());
        startNode();
        IntStream.range(0, writes).forEach(number -> put("again " + number));
        put("live");
        follower.signal("CONT");
        awaitBackedUp();
        follower.terminate();

        assertThat(follower.output()).contains("Creating a full backup: the cluster's history has diverged");
        ctl.succeed("backup", "prune", "--keep-daily", "7", "--yes");
        assertThat(ctl.succeed("backup", "list").out()).contains(lost);
        assertThat(newestOf("open")).isGreaterThan(lost);
        ctl.succeed("backup", "branch", "retire", newestOf("open"), "--yes");
        ctl.succeed("backup", "prune", "--keep-daily", "7", "--yes");
        assertThat(states()).as("a daily rule keeps every moment of its days").containsExactly("running", "retired");
        ctl.succeed("backup", "prune", "--keep-last", "1", "--yes");
        assertThat(states()).containsExactly("running");
        assertThat(restoreLatest()).isEqualTo("live");
    }

    @Test
    @Tag("weekly-processes")
    void shouldNeedNoChoiceAfterInPlaceRestoresOfAStoppedNode() throws Exception {
        putAndBackUp("first");
        ctl.succeed("playground", "kill", "node1");
        new LocalDisk().deleteTree(data());
        assertThat(restoreLatest()).isEqualTo("first");
        putAndBackUp("second");
        ctl.succeed("playground", "kill", "node1");
        ctl.succeed("restore", "run", "latest", "--data-dir", data().toString(), "--yes");
        startNode();
        String third = putAndBackUp("third");
        ctl.succeed("playground", "kill", "node1");

        assertThat(states()).containsExactly("open", "retired", "retired");
        assertThat(ctl.succeed("restore", "plan", "latest").out()).contains(third);
    }

    /** Kills the restore in its last step, once that step has lifted the start guard and started the node. */
    private String restoreWithoutCompleting(String backup) throws Exception {
        int steps = json("restore", "plan", backup).required("steps").size();
        Process restore = ctl.start("restore", "run", backup, "--yes");
        String id = ctl.awaitOperation(restore);
        Await.closely(
                () -> "the restored node starts",
                KillableCtl.STEP_MAX,
                () -> Collections.frequency(ctl.recordTypes(id), "intended") == steps
                        && Files.exists(data().resolve("raft")));
        restore.destroyForcibly().waitFor();
        ctl.ctl("playground", "start", "node1");
        return id;
    }

    private String restoreLatest() {
        ctl.succeed("restore", "run", "latest", "--yes");
        return ctl.succeed("kv", "get", "key").out().strip();
    }

    private void awaitBackedUp() throws InterruptedException {
        follower.await(
                "every change is backed up",
                () -> ctl.ctl("backup", "status").out().contains("every change is backed up"));
    }

    private void startNode() {
        ctl.succeed("playground", "start", "node1");
        ctl.succeed("wait", "--for=healthy");
    }

    private Path data() {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground/node1/data");
    }

    private void put(String value) {
        ctl.succeed("kv", "put", "key", value);
    }

    private String putAndBackUp(String value) {
        put(value);
        return ctl.succeed("backup", "create", "--incremental", "-o", "name")
                .out()
                .strip();
    }

    private List<String> states() throws IOException {
        return json("backup", "branch", "list").findValuesAsText("state");
    }

    private String newestOf(String state) throws IOException {
        return json("backup", "branch", "list").findValuesAsText("newest").get(states().indexOf(state));
    }

    private JsonNode json(String... arguments) throws IOException {
        return Json.mapper()
                .readTree(ctl.succeed(Stream.concat(Stream.of(arguments), Stream.of("-o", "json"))
                                .toArray(String[]::new))
                        .out());
    }
}
