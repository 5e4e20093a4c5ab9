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

/**
 * Tests the watchdog process that kills a lock holder's command if raftkvctl dies or misses its deadline. The command
 * starts only after the first deadline is set.
 */
final class LockWatchdogTest {
    private final String mark = UUID.randomUUID().toString();
    private ProcessTreeFixture processTreeFixture;
    private LockWatchdog lockWatchdog;
    private Process command;
    private ProcessTree processTree;

    @BeforeEach
    void start(@TempDir Path home) throws IOException {
        DetachedShell shell = DetachedShell.find();
        processTreeFixture = new ProcessTreeFixture(home);
        lockWatchdog = new LockWatchdog(shell, mark);
        ProcessBuilder builder = new ProcessBuilder(lockWatchdog.gate());
        builder.command().add(shell.sh().toString());
        builder.command().addAll(processTreeFixture.arguments("trap '' TERM"));
        builder.environment().put(ProcessTree.MARKER_VARIABLE, mark);
        command = builder.redirectError(Redirect.DISCARD).start();
        processTree = new ProcessTree(shell, command.pid(), mark);
    }

    @AfterEach
    void stop() throws Exception {
        lockWatchdog.shutdown();
        processTree.kill();
        processTreeFixture.close();
    }

    @Test
    void shouldKillProcessTreeAtDeadline() throws Exception {
        setDeadlineIn(Duration.ofMinutes(5));
        processTreeFixture.awaitStart();

        setDeadlineIn(Duration.ZERO);

        processTreeFixture.awaitEnd();
        Await.until(lockWatchdog::hasFired);
    }

    @Test
    void shouldNotStartUnmonitoredCommand() throws Exception {
        lockWatchdog.shutdown();

        assertThat(command.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(processTreeFixture.file("pids")).doesNotExist();
    }

    @Test
    void shouldRestartWatchdogWhenItIsKilled() throws Exception {
        setDeadlineIn(Duration.ofMinutes(5));
        processTreeFixture.awaitStart();
        ProcessHandle first = ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").endsWith("lock-guard " + mark))
                .findFirst()
                .orElseThrow();
        first.destroyForcibly();
        Await.until(() -> !first.isAlive());

        setDeadlineIn(Duration.ofMinutes(5));
        assertThat(processTreeFixture.runningPids()).hasSize(3);
        lockWatchdog.shutdown();

        processTreeFixture.awaitEnd();
    }

    private void setDeadlineIn(Duration time) throws IOException {
        lockWatchdog.allowUntil(processTree, System.nanoTime() + time.toNanos());
    }
}
