package io.raftkv.ctl.feature.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.ProjectVersion;
import io.raftkv.ctl.testing.RelabeledAgent;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a secured cluster of three nodes while a job holds a lock. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class SecuredUpgradeIT {
    @TempDir
    private Path home;

    private KillableCtl program;
    private Process job;
    private long fencingToken;

    @AfterEach
    void stop() {
        if (job != null) {
            job.destroyForcibly();
        }
        if (program != null) {
            program.ctl("playground", "stop");
        }
    }

    @Test
    @Tag("weekly-processes")
    void shouldReportMixedVersionsUntilEveryNodeIsUpgraded() throws Exception {
        Path next = RelabeledAgent.create(home.resolve("next"), "99.0.0");
        startClusterAndJob(KillableCtl.AGENT.resolve("bin/raftkv-agent"));
        program.succeed("consul", "enable", "--yes"); // the next version must accept the newest formats

        program.succeed("upgrade", "run", "--package", next.toString(), "--no-backup", "--yes", "node2");
        assertThat(versions()).containsExactlyInAnyOrder(ProjectVersion.CURRENT, "99.0.0", ProjectVersion.CURRENT);
        assertThat(findings()).contains("MIXED_VERSIONS");

        program.succeed("upgrade", "run", "--package", next.toString(), "--no-backup", "--yes", "node1", "node3");
        assertThat(versions()).containsOnly("99.0.0");
        assertThat(findings()).doesNotContain("MIXED_VERSIONS");
        assertJobKeptItsLock();
    }

    @Test
    @Tag("release-processes")
    void shouldRollBackToTheLatestReleaseAfterTheFormatsWereRaised() throws Exception {
        startClusterAndJob(ReleasedAgent.latest().program());

        program.succeed("upgrade", "run", "--package", KillableCtl.AGENT.toString(), "--no-backup", "--yes");
        assertThat(versions()).containsOnly(ProjectVersion.CURRENT);
        program.succeed("consul", "enable", "--yes");
        program.succeed("revisions", "enable", "--yes");
        program.succeed("kv", "put", "upgraded", "yes", "--ttl", "1h");

        program.succeed("upgrade", "rollback", "--yes");
        assertThat(versions()).containsOnly(ReleasedAgent.latest().version());
        assertThat(program.succeed("kv", "get", "upgraded").out()).startsWith("yes");
        assertJobKeptItsLock();
    }

    /** The job runs until its standard input is closed. */
    private void startClusterAndJob(Path agent) throws Exception {
        program = new KillableCtl(home, new Random(0), agent);
        program.succeed("playground", "start", "--access", "secured");
        program.succeed("context", "use", "playground");
        job = program.start("lock", "job", "--", "sh", "-c", "touch started; cat");
        Await.that(
                "the job starts", KillableCtl.STEP_MAX, () -> !job.isAlive() || Files.exists(home.resolve("started")));
        assertThat(job.isAlive()).as(program.output()).isTrue();
        fencingToken = lockRevision();
    }

    private void assertJobKeptItsLock() throws Exception {
        assertThat(lockRevision()).isPositive().isEqualTo(fencingToken);
        assertThat(program.ctl("lock", "job", "--no-wait", "--", "true").code()).isEqualTo(ExitCode.LOCKED);
        job.getOutputStream().close();
        assertThat(job.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(job.exitValue()).as(program.output()).isZero();
    }

    private long lockRevision() throws IOException {
        return Json.mapper()
                .readTree(
                        program.succeed("kv", "get", "locks/job", "-o", "json").out())
                .findPath("revision")
                .asLong();
    }

    private List<String> versions() throws IOException {
        return status().path("nodes").findValuesAsText("version");
    }

    private List<String> findings() throws IOException {
        return status().path("findings").findValuesAsText("code");
    }

    private JsonNode status() throws IOException {
        return Json.mapper().readTree(program.ctl("status", "-o", "json").out());
    }
}
