package io.raftkv.ctl.feature.lock;

import static io.raftkv.ctl.feature.lock.FakeLockAgents.ACQUIRE;
import static io.raftkv.ctl.feature.lock.FakeLockAgents.CLOSE_SESSION;
import static io.raftkv.ctl.feature.lock.FakeLockAgents.OPEN_SESSION;
import static io.raftkv.ctl.feature.lock.FakeLockAgents.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code lock NAME -- COMMAND} with real child processes and fake agents that fail on demand. */
@Timeout(60)
@Tag("slow")
final class LockCommandTest {
    @TempDir
    private Path home;

    private FakeLockAgents agents;
    private ProcessTreeFixture processTreeFixture;

    @BeforeEach
    void start() throws IOException {
        agents = new FakeLockAgents();
        processTreeFixture = new ProcessTreeFixture(home);
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
        processTreeFixture.close();
    }

    @ParameterizedTest
    @CsvSource({"exit 0, 0", "exit 255, 255", "kill -USR1 $$, 138"})
    void shouldExitSilentlyWithCommandStatus(String script, int status) {
        CtlRun run = lock("job", "--", "sh", "-c", script);

        assertThat(run.status()).isEqualTo(status);
        assertThat(run.out() + run.err()).isEmpty();
        assertThat(agents.isHeld()).isFalse();
    }

    @Test
    void shouldAcquireAndReleaseLockWhenEachFirstResponseIsLost() {
        agents.dropResponses(OPEN_SESSION, ACQUIRE, CLOSE_SESSION);
        Path seen = home.resolve("seen");

        CtlRun run = lock("job", "--no-wait", "--", "sh", "-c", "echo $RAFTKV_LOCK_KEY $RAFTKV_LOCK_FENCE >" + seen);

        assertThat(run.err()).isEmpty();
        assertThat(seen).hasContent("locks/job " + agents.revision());
        assertThat(agents.isHeld()).isFalse();
    }

    @Test
    void shouldReportLockHolderAndAcquisitionTime() {
        HolderInfo other = new HolderInfo("locks/job", "ada@ops1 pid 4711", "backup.sh", Optional.empty());
        agents.holdByAnother(other.value(Instant.now().minus(Duration.ofDays(2))));

        CtlRun refused = lock("job", "--no-wait", "--", "true", "-o", "json");
        CtlRun skipped = lock("job", "--no-wait", "--conflict-exit-code", "0", "--", "false");
        agents.holdByAnother("10.0.0.7:80");
        CtlRun late = lock("job", "--wait", "50ms", "--conflict-exit-code", "75", "--", "true");

        assertThat(refused.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(refused.err())
                .startsWith("error: locks/job is held by ada@ops1 pid 4711: backup.sh, since 2")
                .contains("(2d ago)");
        assertThat(skipped.status()).isZero();
        assertThat(skipped.err()).isEmpty();
        assertThat(late.status()).isEqualTo(75);
        assertThat(late.err()).contains("'10.0.0.7:80' (session 7: ada@ops1 pid 4711)");
        assertThat(agents.count(CLOSE_SESSION)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void shouldKeepWaitingPastAgentWaitLimitAndSessionExpiry() throws Exception {
        agents.holdByAnother("somebody");
        Future<CtlRun> run = inBackground(List.of("job", "--ttl", "3s", "--", "true"));

        Await.until(() -> agents.count("wait=25000ms") > 1 && agents.count(RENEW) > 0);
        agents.endSessions();
        agents.deleteKey();

        assertThat(run.get().err()).isEmpty();
        assertThat(run.get().status()).isZero();
    }

    @Test
    void shouldNotCountWaitTimeAsHoldTime() throws Exception {
        agents.holdByAnother("somebody");
        Path seen = home.resolve("seen");
        Future<CtlRun> run =
                inBackground(List.of("job", "--ttl", "3s", "--", "sh", "-c", "echo $RAFTKV_LOCK_FENCE >" + seen));
        Await.until(() -> agents.count("wait=") > 0);

        agents.handOff("me: sh, since 2001-01-01T00:00:00Z");

        assertThat(run.get().status()).isZero();
        assertThat(HolderInfo.acquiredAt(agents.lastValue()).orElseThrow()).isAfter("2020-01-01T00:00:00Z");
        assertThat(seen).hasContent(Long.toString(agents.revision()));
    }

    @Test
    void shouldKeepLockWhenNodeHangsAndStopOrphanedProcesses() throws Exception {
        Future<CtlRun> run = hold("4s", "");

        agents.hangFirstNode();
        long before = agents.count(RENEW);
        Await.until(() -> agents.count(RENEW) > before);
        ProcessHandle.of(processTreeFixture.pid()).orElseThrow().destroyForcibly();
        Await.until(() -> !agents.isHeld());

        assertThat(processTreeFixture.runningPids()).isEmpty();
        assertThat(run.get().status()).isEqualTo(137);
        assertThat(run.get().err()).contains("stopping processes that sh left running");
    }

    @Test
    void shouldSendSigtermThenSigkillWhenNoRenewalIsConfirmed() throws Exception {
        Future<CtlRun> run = hold("3s", "trap 'touch asked' TERM");

        agents.refuse(RENEW, ErrorCode.NO_LEADER);

        assertThat(run.get().code()).isEqualTo(ExitCode.LOCKED);
        assertThat(run.get().err()).contains("locks/job was lost: no renewal was confirmed", "NO_LEADER");
        assertThat(processTreeFixture.file("asked")).exists();
        assertThat(processTreeFixture.runningPids()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, its session has ended", "false, it is now held by eva"})
    void shouldKillCommandImmediatelyWhenLockIsLost(boolean sessionEnds, String words) throws Exception {
        Future<CtlRun> run = hold("4s", "trap 'touch asked' TERM");

        if (sessionEnds) {
            agents.endSessions();
        } else {
            agents.holdByAnother("eva");
        }

        assertThat(run.get().code()).isEqualTo(ExitCode.LOCKED);
        assertThat(run.get().err()).contains(words);
        assertThat(processTreeFixture.file("asked")).doesNotExist();
        assertThat(processTreeFixture.runningPids()).isEmpty();
    }

    @Test
    void shouldKeepLockAcrossRestoreAndStillDetectSessionEnd() throws Exception {
        Future<CtlRun> run = hold("4s", "");
        agents.restore();
        long before = agents.count(RENEW);
        Await.until(() -> agents.count(RENEW) > before);

        agents.endSessions();

        assertThat(run.get().err()).contains("its session has ended");
    }

    @Test
    void shouldNotWaitWhenAccessIsDenied() {
        agents.refuse(ACQUIRE, ErrorCode.FORBIDDEN);

        assertThat(lock("job", "--", "true").code()).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    @ParameterizedTest
    @CsvSource({
        "job -- no-such-program, cannot run no-such-program: No such file",
        "job -- PLAIN, plain: Permission denied",
        "job true, followed by -- and a command",
        "job other -- true, requires one name",
        "job --ttl 11m -- true, from 1s to 10m",
        "job --wait 1s --no-wait -- true, cannot be combined with",
        "job --conflict-exit-code 256 -- true, from 0 to 255"
    })
    void shouldValidateArgumentsBeforeContactingAgent(String line, String words) throws IOException {
        Path plain = Files.writeString(home.resolve("plain"), "");

        CtlRun run = lock(line.replace("PLAIN", plain.toString()).split(" ", -1));

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(words);
        assertThat(agents.count("/")).isZero();
    }

    @Test
    void shouldReportCrlfLineEndingsInScript() throws IOException {
        Path script = Files.writeString(home.resolve("job.sh"), "#!/bin/sh\r\ntrue\r\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        assertThat(lock("job\r", "--", "true").err()).contains("carriage return");
        assertThat(lock("job", "--", script.toString()).err()).contains("ends with CR LF");
        assertThat(agents.count("/")).isZero();
    }

    private Future<CtlRun> hold(String ttl, String prelude) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("job", "--ttl", ttl, "--", "sh"));
        arguments.addAll(processTreeFixture.arguments(prelude));
        Future<CtlRun> run = inBackground(arguments);
        processTreeFixture.awaitStart();
        return run;
    }

    private Future<CtlRun> inBackground(List<String> arguments) {
        FutureTask<CtlRun> run = new FutureTask<>(() -> lock(arguments.toArray(String[]::new)));
        DaemonThreads.start("lock", run);
        return run;
    }

    private CtlRun lock(String... arguments) {
        List<String> words = new ArrayList<>(List.of("lock"));
        words.addAll(List.of(arguments));
        return CtlRun.with(home).endpoints(agents.endpoints()).run(words.toArray(String[]::new));
    }
}
