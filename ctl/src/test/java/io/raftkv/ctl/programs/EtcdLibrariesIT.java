package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the guide's examples for libraries that need the JSON gateway or the lock and election services. */
@Tag("release-programs")
final class EtcdLibrariesIT {
    static final Guide GUIDE = Guide.forProgram("etcd-clients");

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"));

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    @Test
    void shouldRunTheLocksAndGroupsOfTooz() throws Exception {
        String example = GUIDE.block(
                "python",
                Map.of(
                        "node1:2379",
                                CLUSTER.clientSetting("ETCDCTL_ENDPOINTS")
                                        .split(",", -1)[0]
                                        .replace("https://", ""),
                        "ca.pem", CLUSTER.caFile(),
                        "client.pem", CLUSTER.clientSetting("ETCDCTL_CERT")));
        String script = host.write(
                "coordination.py", example + Files.readString(Path.of("src/test/resources/programs/coordination.py")));

        assertThat(host.start(
                                Map.of(
                                        "PYTHONPATH",
                                        InstalledPrograms.libraries("debian13") + "/usr/lib/python3/dist-packages"),
                                List.of("/usr/bin/python3"),
                                script)
                        .succeed())
                .endsWith("passed");
    }

    @Test
    void shouldLetJetcdAndEtcdctlExcludeEachOther() throws Exception {
        String source = host.write(
                "Report.java",
                GUIDE.block(
                        "java",
                        Map.of(
                                "https://node1:2379,https://node2:2379,https://node3:2379",
                                        CLUSTER.clientSetting("ETCDCTL_ENDPOINTS"),
                                "ca.pem", CLUSTER.caFile(),
                                "client.pem", CLUSTER.clientSetting("ETCDCTL_CERT"))));
        RunningProgram lock = etcdctl("lock reports/lock");
        RunningProgram election = etcdctl("elect reports/leader etcdctl");
        lock.awaitOutput("reports/lock/");
        election.awaitOutput("reports/leader/");

        RunningProgram java = host.start(
                Map.of("CLASSPATH", InstalledPrograms.libraries("jetcd") + "/*"),
                List.of(System.getProperty("java.home") + "/bin/java"),
                source);
        awaitWaiter(java, "reports/lock/");
        assertThat(java.output()).doesNotContain("holding");
        lock.terminate();
        awaitWaiter(java, "reports/leader/");
        assertThat(java.output()).contains("holding").doesNotContain("leading");
        election.terminate();

        assertThat(java.succeed()).contains("leading as worker-1");
        assertThat(etcdctl("get --prefix reports/").succeed()).isEmpty();
    }

    private void awaitWaiter(RunningProgram waiter, String prefix) throws Exception {
        waiter.await(
                "two keys are in " + prefix,
                () -> etcdctl("get --keys-only --prefix " + prefix)
                                .succeed()
                                .lines()
                                .filter(line -> line.startsWith(prefix))
                                .count()
                        == 2);
    }

    private RunningProgram etcdctl(String arguments) throws Exception {
        return host.shell(
                CLUSTER.clientExports() + "exec " + InstalledPrograms.etcdDirectory() + "/etcdctl " + arguments);
    }
}
