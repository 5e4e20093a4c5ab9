package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code doctor} distinguishes a lost cluster that has returned from other servers at its addresses. */
final class FormerHostCheckTest {
    @TempDir
    private Path home;

    @Test
    void shouldFailOnlyForTheOldClusterAndSendItNoToken() throws Exception {
        try (FakeCluster current = FakeCluster.of(1);
                FakeCluster old = FakeCluster.of(3);
                FakeCluster unrelated = FakeCluster.withId(UUID.randomUUID())) {
            current.node(1).epoch(9);
            current.records().caller("alice", Role.ADMIN);
            old.node(2).epoch(9);
            Map.of("returned", old.node(1), "alias", old.node(2), "off", old.node(3), "reused", unrelated.node(1))
                    .forEach((host, agent) -> current.records()
                            .put(
                                    "former-host/" + host,
                                    FormerHost.of(new NodeEntry(
                                            host,
                                            agent.url(),
                                            Optional.of(host),
                                            Optional.empty(),
                                            Optional.empty(),
                                            false))));
            old.node(3).stop();
            CtlRun.with(home).run("context", "add", "prod", "--endpoints", current.endpoints());

            CtlRun doctor =
                    CtlRun.with(home).environment("RAFTKVCTL_TOKEN", "secret").run("doctor", "--no-hosts");

            assertThat(doctor.code()).as(doctor.err()).isEqualTo(ExitCode.UNHEALTHY);
            assertThat(doctor.out())
                    .contains("FAIL FORMER_HOST_RUNNING", "try: raftkvctl recover fence returned --context prod")
                    .doesNotContain("UNIDENTIFIED");
            assertThat(old.node(1).lastAuthorization()).isNull();
        }
    }

    /** The kernel accepts connections for a process that is hung or overloaded. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void shouldReportAFormerHostThatAcceptsConnectionsButDoesNotRespond(String scheme) throws Exception {
        try (FakeCluster current = FakeCluster.of(1);
                ServerSocket hung = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String url = scheme + "://127.0.0.1:" + hung.getLocalPort();
            NodeEntry old = new NodeEntry("old", url, Optional.of("old"), Optional.empty(), Optional.empty(), false);
            current.records().caller("alice", Role.ADMIN);
            current.records().put("former-host/old", FormerHost.of(old));
            CtlRun.with(home).run("context", "add", "prod", "--endpoints", current.endpoints());

            CtlRun doctor = CtlRun.with(home).run("doctor", "--no-hosts", "--timeout", "2s");

            assertThat(doctor.out()).contains("FORMER_HOST_UNIDENTIFIED", "raftkvctl recover fence old");
        }
    }
}
