package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the decisions of {@code cluster apply}, in a process that has its own DNS names. The lab's Ansible tests cover the installation of new hosts. */
final class ClusterApplyIT {
    private static final String APPLY = "cluster apply host1 host2 host3 host4 --spare host4 --yes -o json";

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void createCluster() throws Exception {
        cluster = FakeCluster.of(4);
        cluster.node(4).nonvoter();
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        Files.writeString(home.resolve("names"), "127.0.0.12 node2 kv2.example.com\n");
        StringBuilder add = new StringBuilder("context add prod");
        for (int n = 1; n <= 4; n++) {
            add.append(" --node id=node" + n + ",http=" + cluster.node(n).url() + ",ssh=host" + n);
        }
        run(ExitCode.OK, add.toString());
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldNotAdviseRemovingAMemberWhileAListedHostIsUnexplained() throws Exception {
        assertThat(run(ExitCode.OK, "cluster apply host1 host2 host4 --spare host4 --dry-run"))
                .contains("raftkvctl remove node3");

        assertThat(run(ExitCode.PARTIAL, "cluster apply host1 host2 host4 host9 --spare host4 --dry-run"))
                .contains("host9 cannot be added")
                .doesNotContain("raftkvctl remove");
    }

    @Test
    void shouldAddNoHostFromAnotherClustersList() throws Exception {
        hosts.start(9, "inactive");

        assertThat(run(ExitCode.REFUSED, "cluster apply host9 --yes")).contains("none of the listed hosts");
        assertThat(hosts.calls()).isEmpty();
    }

    @Test
    void shouldMatchAHostByAnyNameOrAddress() throws Exception {
        for (String host : List.of("node2", "HOST2", "kv2.example.com", "admin@127.0.0.12")) {
            assertThat(run(ExitCode.OK, "cluster apply host1 host3 host4 --spare host4 --dry-run " + host))
                    .doesNotContain("node2");
        }
    }

    @Test
    void shouldLeaveVotesToAnAdministrator() throws Exception {
        assertThat(run(ExitCode.OK, "cluster apply host1 host2 host3 host4 --spare host3 --yes -o json"))
                .contains("\"changed\" : false", "raftkvctl promote node4 --instead-of node3");
    }

    @Test
    void shouldRefuseAnIdThatAnotherHostHas() throws Exception {
        assertThat(run(ExitCode.PARTIAL, APPLY + " host9 --id host9=node2"))
                .contains("node2 is a member on another host");
    }

    @Test
    void shouldRejectListsThatContradictThemselves() throws Exception {
        assertThat(run(ExitCode.USAGE, APPLY + " --zone hots1=a")).contains("hots1 is not a listed host");
        assertThat(run(ExitCode.USAGE, APPLY + " --zone host1=a,host2=A")).contains("differ only by case");
        assertThat(run(ExitCode.USAGE, APPLY + " 127.0.0.1"))
                .contains("host1 and 127.0.0.1 are both the host of node1");
    }

    private String run(ExitCode expected, String line) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(("target/dist/bin/raftkvctl " + line).split(" ")).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "RAFTKVCTL_SSH",
                        hosts.ssh(),
                        "RAFTKVCTL_JAVA_OPTS",
                        "-Djdk.net.hosts.file=" + home.resolve("names")));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(expected.value());
        return output;
    }
}
