package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeClock;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Restores by time after a real agent has run with a wrong clock. Requires libfaketime. */
@Tag("weekly-processes")
final class WrongClockIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @TempDir
    private Path home;

    private TestNode node;

    @Test
    void shouldRestoreTheRightValueOrNameTheWrongClock() throws Exception {
        cluster.configureNewNodes(each -> each.running(KillableCtl.AGENT.resolve("bin/raftkv-agent")));
        node = cluster.single();
        succeed("repo init " + home.resolve("repo") + " --name main");
        succeed("backup create --incremental");
        Instant idle = put("first");
        succeed("backup create --incremental");
        succeed("restore plan --to-time " + idle + " --data-dir " + home.resolve("unused"));

        restartWithClock("+30d");
        put("fast");
        restartWithClock("+0d");
        Instant afterFastClock = put("good");
        put("bad");
        assertThat(run("doctor -o json").out()).contains("LOG_CLOCK");
        assertRefused(afterFastClock);
        assertThat(succeed("backup status -o json").out()).contains("clock_fault");
        Matcher hint = Pattern.compile("raftkvctl (kv undo color --since-index .*)")
                .matcher(succeed("kv history color").err());
        assertThat(hint.find()).isTrue();
        succeed(hint.group(1) + " --yes");
        assertThat(succeed("kv get color").out()).startsWith("good");

        succeed("backup create");
        assertThat(run("doctor -o json").out()).doesNotContain("LOG_CLOCK");
        Instant inNewChain = put("wanted");
        put("unwanted");
        succeed("restore keys color --overwrite --yes --to-time " + inNewChain);
        assertThat(succeed("kv get color").out()).startsWith("wanted");

        restartWithClock("-30d");
        Instant withSlowClock = put("slow");
        put("slower");
        assertRefused(withSlowClock);
    }

    private void assertRefused(Instant time) {
        CtlRun refused = run("restore keys color --overwrite --yes --to-time " + time);
        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(refused.err()).contains("a clock was wrong", "--to-index");
        CtlRun undo = run("kv undo color --yes --since " + time);
        assertThat(undo.code()).as(undo.err()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(undo.err()).contains("a clock was wrong", "--since-index");
    }

    /** Returns a time after this write and before the next. */
    private Instant put(String value) {
        succeed("kv put color " + value);
        long after = System.currentTimeMillis() + 1;
        Await.that("the clock advances", Duration.ofSeconds(5), () -> System.currentTimeMillis() > after);
        return Instant.ofEpochMilli(after);
    }

    private void restartWithClock(String offset) {
        FakeClock.environment(offset).forEach(node::setEnvironment);
        node.kill9().start();
        assertThat(node.logText()).as("libfaketime must be installed").doesNotContain("cannot be preloaded");
        cluster.awaitReady(node);
    }

    private CtlRun succeed(String command) {
        CtlRun run = run(command);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private CtlRun run(String command) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", KillableCtl.AGENT + "/bin/raftkv-agent")
                .endpoints(node.url(""))
                .run(command.split(" "));
    }
}
