package io.raftkv.ctl.feature.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guard alone: nobody else kills anything here. */
final class LockWatchdogTest {
    private final String mark = UUID.randomUUID().toString();
    private ProcessTreeFixture brood;
    private LockWatchdog guard;
    private Process command;
    private ProcessTree family;

    @BeforeEach
    void start(@TempDir Path home) throws IOException {
        DetachedShell shell = DetachedShell.find();
        brood = new ProcessTreeFixture(home);
        guard = new LockWatchdog(shell, mark);
        ProcessBuilder builder = new ProcessBuilder(guard.gate());
        builder.command().add(shell.sh().toString());
        builder.command().addAll(brood.arguments("trap '' TERM"));
        builder.environment().put(ProcessTree.MARKS, mark);
        command = builder.redirectError(Redirect.DISCARD).start();
        family = new ProcessTree(shell, command.pid(), mark);
    }

    @AfterEach
    void stop() throws Exception {
        guard.dismiss();
        family.kill();
        brood.close();
    }

    @Test
    void shouldKillTheWholeFamilyWhenTheTimeIsOver() throws Exception {
        allow(Duration.ofMinutes(5));
        brood.awaitStart();

        allow(Duration.ZERO);

        brood.awaitEnd();
        Await.until(guard::hasStruck);
    }

    @Test
    void shouldNotLetACommandBeginThatItDoesNotKnow() throws Exception {
        guard.dismiss();

        assertThat(command.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(brood.file("pids")).doesNotExist();
    }

    @Test
    void shouldBeReplacedWhenSomebodyKillsIt() throws Exception {
        allow(Duration.ofMinutes(5));
        brood.awaitStart();
        ProcessHandle first = ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").endsWith("lock-guard " + mark))
                .findFirst()
                .orElseThrow();
        first.destroyForcibly();
        Await.until(() -> !first.isAlive());

        allow(Duration.ofMinutes(5));
        assertThat(brood.living()).hasSize(3);
        guard.dismiss();

        brood.awaitEnd();
    }

    private void allow(Duration time) throws IOException {
        guard.allow(family, System.nanoTime() + time.toNanos());
    }
}
