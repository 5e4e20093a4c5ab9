package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.ProjectVersion;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a secured cluster from the latest release and rolls it back, under etcd clients and continuous backup. */
@Tag("release-programs")
final class EtcdReleaseUpgradeIT {
    private static final ReleasedAgent RELEASE = ReleasedAgent.latest();
    /** Writes numbered keys, and prints each acknowledged key. A failed put is repeated. */
    private static final String WRITER = """
        for ((n = 100000; ; n++)); do
            until etcdctl put "/written/$n" value >/dev/null; do :; done
            echo "/written/$n"
            if read -rt 0.2; then break; fi
        done
        """;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"), RELEASE::program);

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private ContinuousBackup backup;
    private RunningProgram writer;

    @Test
    void shouldKeepEveryWriteInTheWatchAndTheBackup() throws Exception {
        backup = new ContinuousBackup(host, CLUSTER, RELEASE.ctl());
        String lease = client("etcdctl lease grant 30 | cut -d' ' -f2").succeed();
        RunningProgram keepAlive = client("exec etcdctl lease keep-alive " + lease);
        long revision = Json.mapper()
                .readTree(client("etcdctl put /leased held -w json --lease " + lease)
                        .succeed())
                .requiredAt("/header/revision")
                .asLong();
        RunningProgram watch = client("exec etcdctl watch --prefix /written/ --rev " + revision);
        writer = client(WRITER);
        awaitWriteOn(RELEASE.version());

        backup.restartWith(ContinuousBackup.CURRENT_CTL);
        CLUSTER.ctl("upgrade", "run", "--package", KillableCtl.AGENT.toString(), "--yes");
        awaitWriteOn(ProjectVersion.CURRENT);
        CLUSTER.ctl("upgrade", "rollback", "--yes");
        backup.restartWith(RELEASE.ctl());
        awaitWriteOn(RELEASE.version());

        List<String> written = keysIn(writer.input("stop\n").succeed());
        Instant afterLastWrite = Instant.now();
        watch.awaitOutput(written.get(written.size() - 1));
        assertThat(keysIn(watch.output())).isEqualTo(written);
        assertThat(storedKeys()).isEqualTo(written);
        keepAlive.assertRunning();
        assertThat(client("etcdctl get /leased --print-value-only").succeed()).isEqualTo("held");

        client("etcdctl del --prefix /written/").succeed();
        backup.awaitCaughtUp();
        backup.assertNoGap();
        host.shell("raftkvctl restore keys --prefix /written/ --yes --to-time " + afterLastWrite)
                .succeed();
        assertThat(storedKeys()).isEqualTo(written);
    }

    private void awaitWriteOn(String version) throws Exception {
        assertThat(CLUSTER.json("status").path("nodes").findValuesAsText("version"))
                .containsOnly(version);
        int before = keysIn(writer.output()).size();
        writer.await(
                "a put succeeds on version " + version,
                () -> keysIn(writer.output()).size() > before);
        backup.awaitCaughtUp();
    }

    private List<String> storedKeys() throws Exception {
        return keysIn(client("etcdctl get --prefix /written/ --keys-only").succeed());
    }

    private RunningProgram client(String script) throws IOException {
        return host.shell(CLUSTER.clientExports() + script);
    }

    /** Ignores repetitions, because a put with an unknown outcome may have been applied twice. */
    private static List<String> keysIn(String output) {
        return output.lines()
                .filter(line -> line.startsWith("/written/"))
                .distinct()
                .toList();
    }
}
